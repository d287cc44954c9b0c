import type { Exchange, Head, Listener } from './exchange.ts'

/** How much of an unread body is buffered before the connection is paused. */
const MAX_HELD_BYTES = 65_536

interface Callbacks {
  /** Called with the head, or with an error that occurred before it. */
  onFirst(head: Head | undefined, error: unknown): void
  /** Called when the response has ended or failed. */
  onLast(): void
  /** The error of a body that was cut off, if it is not Node's. */
  toBodyError?(isStream: boolean): Error
}

/** Buffers a response until its body is read. */
export class HeldAnswer implements Listener {
  exchange!: Exchange
  private readonly callbacks: Callbacks
  private reader: Listener | undefined
  private parts: Buffer[] = []
  private bytes = 0
  private head: Head | undefined
  private isComplete = false
  private failure: { readonly error: unknown } | undefined
  private isAborted = false

  constructor(callbacks: Callbacks) {
    this.callbacks = callbacks
  }

  onHead(head: Head): void {
    this.head = head
    this.callbacks.onFirst(head, undefined)
  }

  onData(part: Buffer): boolean {
    if (this.reader !== undefined) return this.reader.onData(part)
    this.parts.push(part)
    this.bytes += part.length
    return this.bytes < MAX_HELD_BYTES
  }

  onEnd(): void {
    this.isComplete = true
    this.callbacks.onLast()
    this.reader?.onEnd()
  }

  onError(error: unknown): void {
    if (this.isComplete || this.failure !== undefined) return
    this.failure = { error }
    this.callbacks.onLast()
    if (this.head === undefined) this.callbacks.onFirst(undefined, error)
    else this.reader?.onError(error)
  }

  /** Cancels the response and passes `reason` to its reader. */
  abort(reason: unknown): void {
    this.exchange.abort()
    this.isAborted = true
    this.onError(reason)
  }

  /** Replays what is buffered to `reader`, then forwards the rest as it arrives. */
  handTo(reader: Listener): void {
    this.reader = reader
    reader.onHead(this.head!)
    const { parts } = this
    this.parts = []
    let hasRoom = true
    for (const part of parts) hasRoom = reader.onData(part)
    if (this.failure !== undefined) reader.onError(this.failure.error)
    else if (this.isComplete) reader.onEnd()
    else if (hasRoom) this.exchange.resume()
  }

  /** Reads the whole body. */
  async read(): Promise<Buffer> {
    return await new Promise((resolve, reject) => {
      const parts: Buffer[] = []
      this.handTo({
        onHead: () => {},
        onData: (part) => {
          parts.push(part)
          return true
        },
        onEnd: () => resolve(parts.length === 1 ? parts[0]! : Buffer.concat(parts)),
        onError: (error) => reject(this.toFetchError(error, false)),
      })
    })
  }

  /** Returns the body as a stream. */
  stream(): ReadableStream<Uint8Array> {
    let controller!: ReadableByteStreamController
    return new ReadableStream({
      type: 'bytes',
      start: (its) => {
        controller = its
      },
      pull: () => {
        if (this.reader !== undefined) this.exchange.resume()
        else
          this.handTo({
            onHead: () => {},
            onData: (part) => {
              controller.enqueue(new Uint8Array(part))
              return (controller.desiredSize ?? 0) > 0
            },
            onEnd: () => {
              controller.close()
              controller.byobRequest?.respond(0)
            },
            onError: (error) => controller.error(this.toFetchError(error, true)),
          })
      },
      cancel: () => this.exchange.abort(),
    }) as ReadableStream<Uint8Array>
  }

  /** Converts an error to the one that `fetch` would throw while reading a body. */
  private toFetchError(error: unknown, isStream: boolean): Error {
    if (this.isAborted) return error as Error
    return this.callbacks.toBodyError?.(isStream) ?? new TypeError('terminated', { cause: error })
  }
}
