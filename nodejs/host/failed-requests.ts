/** If nothing awaits a `fetch`, the stack of its error has no line of the program. Its request then identifies it. */
import { httpStep } from '../../sim/protocols/http-steps.ts'

const requests = new WeakMap<object, string>()

export function ofRequest(error: Error, method: string, path: string): Error {
  requests.set(error, httpStep(method, path).key)
  return error
}

/** The method and the path, without ids. */
export function requestOf(error: object): string | undefined {
  return requests.get(error)
}
