import { concatBytes } from '../encoding/bytes.ts'

declare const TextDecoder: new () => { decode(bytes: Uint8Array): string }

export type Side = 'client' | 'server'

/** A message with its sender and its byte offsets in the sender's stream. */
export type Decoded<Message> = Message & { readonly from: Side; readonly start: number; readonly end: number }

/** A parser that yields whenever it needs more bytes, and throws on invalid input. */
export type Parsing<Result> = Generator<void, Result, void>

const MAX_LINE_BYTES = 65_536
const utf8 = new TextDecoder()

/** Decodes UTF-8. Invalid bytes become U+FFFD. */
export function textOf(bytes: Uint8Array): string {
  return utf8.decode(bytes)
}

/** Changes only ASCII letters, so the result does not depend on the host's Unicode version. */
export function asciiCase(text: string, to: 'lower' | 'upper'): string {
  return text.replace(to === 'lower' ? /[A-Z]/g : /[a-z]/g, (letter) => String.fromCharCode(letter.charCodeAt(0) ^ 32))
}

/** Reads an unsigned big-endian integer. */
export function integerOf(bytes: Uint8Array): number {
  return bytes.reduce((value, byte) => value * 256 + byte, 0)
}

/** One direction of a connection. */
export class Input<Message = unknown> {
  /** How many bytes have been consumed. */
  offset = 0
  unread: Uint8Array = new Uint8Array(0)
  hasEnded = false
  /** Set by a parser once the message is meaningful without its remainder. */
  partial: (() => Message) | undefined;

  /** Moves `length` bytes into `parts` as they arrive. A length of Infinity reads until the stream ends. */
  *collect(length: number, parts: Uint8Array[]): Parsing<void> {
    for (let left = length; left > 0; left -= parts.at(-1)!.length) {
      while (this.unread.length === 0) {
        if (this.hasEnded && length === Infinity) return
        yield
      }
      parts.push(this.consume(Math.min(left, this.unread.length)))
    }
  }

  *bytes(length: number): Parsing<Uint8Array> {
    if (!Number.isSafeInteger(length) || length < 0) throw new RangeError('invalid length')
    if (length <= this.unread.length) return this.consume(length)
    const parts: Uint8Array[] = []
    yield* this.collect(length, parts)
    return concatBytes(parts)
  }

  /** Reads a line that ends with CRLF or LF. */
  *line(): Parsing<string> {
    for (;;) {
      const end = this.unread.indexOf(10)
      if ((end < 0 ? this.unread.length : end) > MAX_LINE_BYTES) throw new RangeError('line too long')
      if (end >= 0) return textOf(this.consume(end + 1)).replace(/\r?\n$/, '')
      yield
    }
  }

  private consume(length: number): Uint8Array {
    const bytes = this.unread.subarray(0, length)
    this.unread = this.unread.subarray(length)
    this.offset += length
    return bytes
  }
}

interface Direction<Message> {
  readonly input: Input<Message>
  parsing?: Parsing<Message | undefined> | undefined
  start: number
}

/** Parses one message. Returns undefined for one that is of no interest. */
type Parser<Message> = (input: Input<Message>, from: Side) => Parsing<Message | undefined>

/** Splits both directions of one connection into messages, however the bytes are fragmented. */
export class Decoder<Message extends object> {
  /** True once the bytes have violated the protocol. Later bytes are ignored. */
  isBroken = false
  private readonly parse: Parser<Message>
  private readonly directions: Record<Side, Direction<Message>> = {
    client: { input: new Input(), start: 0 },
    server: { input: new Input(), start: 0 },
  }

  constructor(parse: Parser<Message>) {
    this.parse = parse
  }

  /** Returns the messages that these bytes complete. They may refer to `bytes`, so the caller must not reuse it. */
  push(from: Side, bytes: Uint8Array): Decoded<Message>[] {
    const messages: Decoded<Message>[] = []
    if (this.isBroken) return messages
    const direction = this.directions[from]
    const { input } = direction
    input.unread = input.unread.length === 0 ? bytes : concatBytes([input.unread, bytes])
    try {
      while (direction.parsing !== undefined || input.unread.length > 0) {
        const { done, value } = (direction.parsing ??= this.parse(input, from)).next()
        if (done !== true) break
        // V8 is much slower at adding properties after a spread than before it.
        if (value !== undefined) messages.push({ from, start: direction.start, end: input.offset, ...value })
        direction.parsing = input.partial = undefined
        direction.start = input.offset
      }
    } catch {
      this.isBroken = true
    }
    return messages
  }

  /** Signals the end of a stream, which completes a message that has no length. */
  end(from: Side): Decoded<Message>[] {
    this.directions[from].input.hasEnded = true
    return this.push(from, new Uint8Array(0))
  }

  /** The offset of the first message that is not complete. */
  startOfNext(from: Side): number {
    return this.directions[from].start
  }

  /** The part of an unfinished message that has been read, such as the start of a streamed response. */
  partial(from: Side): Decoded<Message> | undefined {
    const { input, start } = this.directions[from]
    return input.partial && { ...input.partial(), from, start, end: input.offset }
  }
}
