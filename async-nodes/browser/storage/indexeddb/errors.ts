import { adopt } from '../../../../nodejs/host/realm/adopt.ts'

/** An error as the browser's process describes it. Each page creates its own exception from it. */
export interface Failure {
  readonly name: string
  readonly message: string
  /** Whether the storage itself has failed, and not the application's request. */
  readonly isFault?: true
}

/** Aborts one operation on a store. */
export class ConstraintViolation extends Error {}

export function toException({ name, message }: Failure): DOMException {
  return new DOMException(message, name)
}

export function refuseIf(isWrong: boolean, name: string, message: string): void {
  if (isWrong) throw name === 'TypeError' ? adopt(new TypeError(message)) : toException({ name, message })
}

/** Converts an argument as Web IDL does. The first value is the default. */
export function toEnum<Value extends string>(given: unknown, allowed: readonly Value[]): Value {
  const text = given === undefined ? allowed[0] : `${given as string}`
  refuseIf(!allowed.includes(text as Value), 'TypeError', `'${text}' is not one of ${allowed.join(', ')}.`)
  return text as Value
}

export function toInteger(given: unknown, max = 2 ** 32 - 1): number {
  const number = Math.trunc(Number(given))
  refuseIf(!(number >= 0 && number <= max), 'TypeError', 'The value is outside the range of its type.')
  return number
}
