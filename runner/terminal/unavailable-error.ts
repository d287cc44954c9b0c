/** Thrown when a required service is unreachable or refuses the request. The message says what to do. */
export class UnavailableError extends Error {
  override readonly name = 'UnavailableError'
}
