import { inspect } from 'node:util'
import { codedError } from './errors.ts'

// Saved at load time, because the global is replaced while an inline client runs.
const { queueMicrotask: realQueueMicrotask } = globalThis

/** Lets Node reject a non-function, so that the error matches the running version of Node. */
export function mustBeFunction(callback: unknown): asserts callback is (...items: never[]) => unknown {
  if (typeof callback !== 'function') realQueueMicrotask(callback as () => void)
}

/** Throws Node's `ERR_INVALID_ARG_TYPE` unless the value has one of these types. */
export function checkType(value: unknown, name: string, ...types: readonly string[]): void {
  if (value !== null && types.includes(typeof value)) return
  const subject = `The "${name}" ${name.includes('.') ? 'property' : 'argument'}`
  const expected = `${types.length > 1 ? 'one of' : 'of'} type ${types.join(' or ')}`
  throw codedError('ERR_INVALID_ARG_TYPE', `${subject} must be ${expected}. Received ${described(value)}`, TypeError)
}

function described(value: unknown): string {
  if (value === null || value === undefined) return String(value)
  if (typeof value === 'function') return `function ${value.name}`
  return typeof value === 'object'
    ? `an instance of ${value.constructor?.name}`
    : `type ${typeof value} (${inspect(value)})`
}

export function outOfRange(name: string, range: string, value: unknown): Error {
  const message = `The value of "${name}" is out of range. It must be ${range}. Received ${inspect(value)}`
  return codedError('ERR_OUT_OF_RANGE', message, RangeError)
}
