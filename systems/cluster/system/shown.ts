export interface Shown {
  /** `yes`: succeeded. `no`: completed with a negative answer. `failed`: had no effect. `unknown`: may have had one. */
  readonly outcome: 'yes' | 'no' | 'failed' | 'unknown'
  readonly text: string
  /** Goes to standard error, so that scripts can still read `text`. */
  readonly warning?: string
  /** The result as JSON. */
  readonly document: Readonly<Record<string, unknown>>
}
