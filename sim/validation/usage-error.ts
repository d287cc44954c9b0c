/**
 * Thrown for invalid input, such as a bad option, an unknown scenario or a damaged token. `code` is stable, but the
 * message can change.
 */
export class UsageError extends Error {
  override readonly name = 'UsageError'
  readonly code: string

  constructor(code: string, message: string, options?: { readonly cause?: unknown }) {
    super(message, options)
    this.code = code
  }
}
