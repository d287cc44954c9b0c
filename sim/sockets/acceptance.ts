/** Which messages a node may send and accepts, and how they travel. */
import type { Address, Tagged } from '../machine/machine.ts'
import type { Transport } from '../machine/protocol.ts'

/** What takes a message to another node. */
export type Carrier = 'datagram' | 'stream'

/** What a protocol declares about a type of message. */
export interface DeclaredType {
  readonly transport: Transport
  readonly isOpen?: boolean
}

/** Why a node refuses a message that has reached it. */
export type Rejection = 'unknown type' | 'other transport' | 'not open' | 'invalid'

/** With TLS, datagrams travel over the streams, because UDP cannot prove who sent them. */
export function carrierOf(transport: Carrier, isAuthenticated: boolean): Carrier {
  return isAuthenticated ? 'stream' : transport
}

/** The error that `ctx.send` throws for a type that the sender's protocol lacks. */
export function undeclaredError(type: string): Error {
  return new Error(`the protocol has no message "${type}"`)
}

/** The error that stops a node which has sent something other than plain data. */
export function unencodableError({ type }: Tagged, cause: Error): TypeError {
  return new TypeError(`the message "${type}" cannot be sent: ${cause.message}`, { cause })
}

/** Judges an arriving message by its type and sender. Its schema is applied only if this returns undefined. */
export function findRejection(
  type: DeclaredType | undefined,
  carrier: Carrier,
  isAuthenticated: boolean,
  isFromPeer: boolean,
): Exclude<Rejection, 'invalid'> | undefined {
  if (type === undefined) return 'unknown type'
  if (type.transport === 'local' || carrierOf(type.transport, isAuthenticated) !== carrier) return 'other transport'
  return isFromPeer || type.isOpen === true ? undefined : 'not open'
}

/**
 * Whether the receiver breaks the stream that carried a rejected message, so that both ends learn of the gap. A type
 * that only the sender's version declares is skipped, or two versions could not share a stream. A datagram may be lost.
 */
export function breaksStream(rejection: Rejection, type: DeclaredType | undefined): boolean {
  return type?.transport === 'stream' && (rejection === 'not open' || rejection === 'invalid')
}

/** Whether a peer sends from where it is registered. A connection comes from any port of the peer's host. */
export function isFromPlace(registered: Address, source: Address, carrier: Carrier): boolean {
  return registered.host === source.host && (carrier === 'stream' || registered.port === source.port)
}
