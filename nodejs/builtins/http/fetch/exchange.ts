/** An option of `fetch` for the replay of a recorded request. It sets the headers that `fetch` otherwise chooses. */
export const FIXED_HEADERS: unique symbol = Symbol.for('petrel.fixedHeaders')

export interface FixedHeaders {
  readonly host?: string | undefined
  /** The value of `Sec-Fetch-Mode`. */
  readonly mode?: string | undefined
}

/** An outgoing HTTP request. */
export interface Asked {
  /** Where it goes, such as `n1:3000`. */
  readonly host: string
  /** Default: `host`. */
  readonly hostHeader?: string | undefined
  readonly isHttps?: boolean
  readonly path: string
  readonly method: string
  /** Alternating names and values. */
  readonly headers: readonly string[]
  readonly body: Uint8Array | AsyncIterable<Uint8Array> | undefined
}

/** The status line and headers of a response. */
export interface Head {
  readonly status: number
  readonly words: string
  /** Alternating names and values, as received. */
  readonly headers: readonly string[]
}

/** Receives a response: its head, its body chunks and its end. An error can interrupt at any point. */
export interface Listener {
  onHead(head: Head): void
  /** Returns false to pause the response. */
  onData(part: Buffer): boolean
  onEnd(): void
  onError(error: unknown): void
}

/** A request in flight. */
export interface Exchange {
  /** Cancels the request. The listener gets no further calls. */
  abort(): void
  /** Resumes a response that `onData` paused. */
  resume(): void
}

/** Creates an error like those of undici, the library behind Node's `fetch`. */
export function undiciError(message: string, code: string, name: string = message.replaceAll(' ', '')): Error {
  return Object.assign(new Error(message), { name, code })
}
