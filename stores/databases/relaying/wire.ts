/** A connection to a real server, for a relay that passes most messages on byte for byte. */
import type { Socket } from 'node:net'
import type { Decoder, Side } from '../../../sim/protocols/decoder.ts'
import { socketTo } from '../addresses.ts'
import type { ServerAddress } from '../definition.ts'
import type { RelayClient } from '../relay.ts'

export type Frame<Message> = Message & { readonly bytes: Buffer }

export const NO_BYTES: Buffer = Buffer.alloc(0)

export function bytesOf(frames: readonly Frame<object>[]): Buffer {
  return Buffer.concat(frames.map(({ bytes }) => bytes))
}

/** Splits one direction of a connection, and keeps the bytes of each message. */
export class Framer<Message extends object> {
  private readonly decoder: Decoder<Message>
  private readonly side: Side
  private unframed: Buffer[] = []

  constructor(decoder: Decoder<Message>, side: Side) {
    this.decoder = decoder
    this.side = side
  }

  get isBroken(): boolean {
    return this.decoder.isBroken
  }

  push(bytes: Buffer): Frame<Message>[] {
    const messages = this.decoder.push(this.side, bytes)
    this.unframed.push(bytes)
    if (messages.length === 0) return []
    const [all, offset] = [Buffer.concat(this.unframed), messages[0]!.start]
    this.unframed = [all.subarray(messages.at(-1)!.end - offset)]
    return messages.map((one) => ({ bytes: all.subarray(one.start - offset, one.end - offset), ...one }))
  }

  /** Stops decoding permanently. Returns the bytes that no frame has had. */
  abandon(): Buffer {
    this.decoder.isBroken = true
    return Buffer.concat(this.unframed.splice(0))
  }
}

export class Wire<Message extends object> {
  isClosed = false
  /** Gets what the server sends between exchanges. */
  onUnasked = ({ bytes }: Frame<Message>): void => this.client.send(bytes)
  private readonly client: RelayClient
  private readonly socket: Socket
  private readonly framer: Framer<Message>
  private readonly inbox: Frame<Message>[] = []
  private isExchanging = false
  private wake = (): void => {}

  constructor(server: ServerAddress, decoder: Decoder<Message>, client: RelayClient) {
    this.client = client
    this.framer = new Framer(decoder, 'server')
    // 'close' follows every error.
    this.socket = socketTo(server).on('error', () => {})
    this.socket.on('data', (bytes: Buffer) => {
      for (const frame of this.framer.push(bytes)) this.inbox.push(frame)
      this.dispatch()
    })
    this.socket.on('close', () => {
      this.isClosed = true
      this.dispatch()
    })
  }

  /** True once bytes only pass through. */
  get isOpaque(): boolean {
    return this.framer.isBroken
  }

  write(bytes: Buffer): void {
    if (this.socket.writable) this.socket.write(bytes)
  }

  /** From now on, the client gets all that the server sends. */
  passThrough(bytes: Buffer): void {
    this.dispatch()
    this.client.send(this.framer.abandon())
    this.write(bytes)
  }

  /** One at a time. The answer is cut short if the server closes the connection. */
  async exchange(bytes: Buffer, isLast: (frame: Frame<Message>) => boolean): Promise<Frame<Message>[]> {
    this.isExchanging = true
    this.write(bytes)
    let count = 0
    for (let isDone = false; !isDone;) {
      if (count < this.inbox.length) isDone = isLast(this.inbox[count++]!)
      else if (this.isClosed || this.isOpaque) break
      else await new Promise<void>((resolve) => (this.wake = resolve))
    }
    this.isExchanging = false
    // What has come with the answer must reach the client after it.
    setImmediate(() => this.dispatch())
    return this.inbox.splice(0, count)
  }

  close(): void {
    this.socket.destroySoon()
  }

  private dispatch(): void {
    if (this.isExchanging) return this.wake()
    for (const frame of this.inbox.splice(0)) this.onUnasked(frame)
    if (this.isOpaque) this.client.send(this.framer.abandon())
    if (this.isClosed) this.client.end()
  }
}
