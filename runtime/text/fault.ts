/** An error at a line of a text. The caller adds the file name. */
export class TextFault extends Error {
  override readonly name: string = 'TextFault'
  /** The line number, starting at 1. */
  readonly line: number

  constructor(line: number, cause: string) {
    super(cause)
    this.line = line
  }
}
