import { UsageError } from '../validation/usage-error.ts'

/** Returns the result of a user callback. Throws for a promise, which would be mistaken for an empty result. */
export function atOnce<Answer>(answer: Answer, who: string, such: string): Answer {
  if (isPromise(answer)) throw neverAsync(answer, who, such)
  return answer
}

/** Throws if a handler returned a promise, because code after an `await` would run outside any event. */
export function refusePromise(returned: unknown, handler: string, node: string): void {
  if (isPromise(returned)) throw neverAsync(returned, `${handler} of ${node}`, 'handlers')
}

export function isPromise(value: unknown): value is PromiseLike<unknown> {
  return typeof value === 'object' && value !== null && 'then' in value && typeof value.then === 'function'
}

/** The error for a callback (`who`) that returned a promise. `such` names that kind of callback in the plural. */
export function neverAsync(promise: PromiseLike<unknown>, who: string, such: string): UsageError {
  // An unhandled rejection would end the process before this error is shown.
  promise.then(ignore, ignore)
  return new UsageError('async-code', `${who} returned a promise: ${such} must not be async`)
}

/** The error for sending a value that is not a message. */
export function noMessage(sent: unknown, node: string): UsageError {
  if (isPromise(sent)) return neverAsync(sent, `what makes a message of ${node}`, 'machines')
  return new UsageError(
    'bad-message',
    `${node} sent ${inShort(sent)}, but a message must be an object with a "type" field`,
  )
}

function inShort(value: unknown): string {
  return typeof value === 'object' && value !== null
    ? `an object with ${Object.keys(value).join(', ') || 'nothing'}`
    : String(value)
}

function ignore(): void {}
