import { TextFault } from './fault.ts'

const REMEDY = 'If the file is in another encoding, such as Windows-1252 or UTF-16, save it as UTF-8'

/** Decodes a file that is too large to read whole, in chunks that may end anywhere. Errors name their line. */
export class ChunkDecoder {
  private readonly decoder: InstanceType<typeof TextDecoder>
  private line = 1
  private isAtStart = true

  constructor(encoding: string) {
    this.decoder = new TextDecoder(encoding, { fatal: true })
  }

  /** The line number at the end of the last chunk. */
  get linesRead(): number {
    return this.line
  }

  /** @throws TextFault if the input is binary or wrongly encoded. */
  push(bytes: Uint8Array): string {
    return this.decode(bytes, false)
  }

  end(): string {
    return this.decode(new Uint8Array(), true)
  }

  private decode(bytes: Uint8Array, isLast: boolean): string {
    let text: string
    try {
      text = this.decoder.decode(bytes, { stream: !isLast })
    } catch {
      throw new TextFault(this.invalidLineIn(bytes), `invalid ${this.decoder.encoding.toUpperCase()}. ${REMEDY}`)
    }
    const zero = text.indexOf('\0')
    if (zero !== -1)
      throw new TextFault(this.lineAt(text, zero), `found a zero byte: the file is binary or damaged. ${REMEDY}`)
    this.line = this.lineAt(text, text.length)
    this.isAtStart = false
    return text
  }

  /** The decoder does not say where it failed, so the chunk is decoded again without failing. */
  private invalidLineIn(bytes: Uint8Array): number {
    const text = new TextDecoder(this.decoder.encoding).decode(bytes, { stream: true })
    // A later chunk may begin inside a character, whose rest looks like an error.
    const laterError = text.search(/[^\ufffd]\ufffd/)
    return this.lineAt(text, this.isAtStart && text.startsWith('\ufffd') ? 0 : laterError + 1)
  }

  private lineAt(text: string, index: number): number {
    let line = this.line
    for (let at = text.indexOf('\n'); at !== -1 && at < index; at = text.indexOf('\n', at + 1)) line++
    return line
  }
}
