/** The error with which a program ends. */
import { isNativeError } from 'node:util/types'
import type { Place } from '../helpers/place.ts'
import { withRealPaths } from './stacks.ts'

/** Whether a disk fault caused the error. Crashing on one is not a bug: a supervisor restarts the program. */
export function isDiskError(error: unknown): boolean {
  for (let cause = error, depth = 0; depth < 5 && typeof cause === 'object' && cause !== null; depth++) {
    const { code, message } = cause as { readonly code?: unknown; readonly message?: unknown }
    if (code === 'EIO' || code === 'ENOSPC') return true
    // Some packages wrap an error and keep only its message.
    if (typeof message === 'string' && /^(EIO|ENOSPC): /.test(message)) return true
    cause = (cause as { readonly cause?: unknown }).cause ?? wrappedError(cause)
  }
  return false
}

/** Older packages keep the cause under a name of their own. The `actual` value of a failed assertion is not a cause. */
function wrappedError(error: object): unknown {
  return 'actual' in error ? undefined : Object.values(error).find(isNativeError)
}

/**
 * Converts a thrown value to an `Error` of Petrel's realm. Handles errors from the program's realm, and objects from
 * old packages that only inherit from `Error`.
 */
export function asError(thrown: unknown, place: Place, print: (value: unknown) => string): Error {
  if (thrown instanceof Error) {
    Reflect.set(thrown, 'stack', withRealPaths(thrown.stack ?? '', place))
    return thrown
  }
  if (!isNativeError(thrown) && !inheritsFromError(thrown))
    return new Error(`${print(thrown)} was thrown, which is no error`)
  const { name, message, stack = '' } = thrown as Error
  return Object.assign(new Error(message), { name, stack: withRealPaths(stack, place) })
}

function inheritsFromError(thrown: unknown): boolean {
  for (let depth = 0, at = thrown; depth < 10 && typeof at === 'object' && at !== null; depth++) {
    if (isNativeError(at)) return true
    at = Object.getPrototypeOf(at)
    if (at !== null && Object.hasOwn(at as object, 'message') && Object.hasOwn(at as object, 'name')) return true
  }
  return false
}
