import type { Tagged } from './machine.ts'

/**
 * How a message is delivered. A `datagram` can be lost, duplicated or reordered. A `stream` is ordered until the
 * connection breaks. A `local` message goes to the sender itself and is lost in a crash.
 */
export type Transport = 'datagram' | 'stream' | 'local'

/** Validates messages received from the network. Zod schemas are compatible. */
export interface Schema<Message> {
  safeParse(value: unknown): { success: true; data: Message } | { success: false; error: { message: string } }
}

export interface MessageType<Message> {
  readonly transport: Transport
  readonly schema?: Schema<Message>
  /**
   * Accepts the message from any sender, such as a client. By default, only configured or introduced peers may send it.
   */
  readonly open?: boolean
  /**
   * Returns a number that distinguishes messages of this type on one link, such as a request id. Faults are keyed by
   * it, so removing one fault does not change the others. Default: a hash of the content, which is slower.
   */
  readonly identity?: (message: Message) => number
  /** The message's size for bandwidth and size limits. Default: its encoded size, but at least 200 bytes. */
  readonly sizeBytes?: (message: Message) => number
}

/** Declares each message type of a system. */
export type Protocol<Message extends Tagged = any> = {
  readonly [Type in Message['type']]: MessageType<Extract<Message, { readonly type: Type }>>
}

/** Defines a protocol and checks at compile time that it declares every message type. */
export function protocol<Message extends Tagged>(types: Protocol<Message>): Protocol<Message> {
  return types
}
