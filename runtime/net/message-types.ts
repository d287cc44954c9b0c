import type { Tagged } from '../../sim/machine/machine.ts'
import type { Protocol, Schema, Transport } from '../../sim/machine/protocol.ts'
import { applySchema, type Decoded, decodeMessage } from '../../sim/encoding/wire.ts'
import { breaksStream, type Carrier, findRejection, type Rejection } from '../../sim/sockets/acceptance.ts'
import type { Outgoing } from './outgoing.ts'

export interface WireType {
  readonly transport: Transport
  readonly schema: Schema<Tagged> | undefined
  readonly isOpen: boolean
}

/** A message that a node has accepted, or why it has not. */
export type Admitted =
  | { readonly ok: true; readonly message: Tagged }
  | { readonly ok: false; readonly reason: string; readonly breaksStream: boolean }

const REJECTIONS: Readonly<Record<Exclude<Rejection, 'invalid'>, string>> = {
  'unknown type': "this node's protocol does not declare that type",
  'other transport': "this node's protocol declares another transport for that type",
  'not open': 'the sender is not a peer. To accept it from clients, declare that type with open: true',
}

/** Decides which message types a node accepts, over which transport and from which senders. */
export class MessageTypes {
  private readonly types: ReadonlyMap<string, WireType>

  constructor(protocol: Protocol, ofServices: Protocol = {}) {
    const entries = Object.entries({ ...protocol, ...ofServices }).map(
      ([name, { transport, schema, open }]) => [name, { transport, schema, isOpen: open === true }] as const,
    )
    this.types = new Map(entries)
  }

  /** Returns undefined for an unknown type. */
  find(name: string): WireType | undefined {
    return this.types.get(name)
  }

  /** Decodes an incoming message, and checks its type, sender and schema. */
  admit(body: Uint8Array, carrier: Carrier, isFromPeer: boolean, isAuthenticated = false): Admitted {
    const decoded = decodeMessage(body, noSchema)
    // The type is unknown, so the message may be one that the stream must not lose.
    if (!decoded.ok) return { ...decoded, breaksStream: true }
    const { message } = decoded
    const type = this.types.get(message.type)
    const rejection = findRejection(type, carrier, isAuthenticated, isFromPeer)
    if (rejection !== undefined) {
      const reason = `not a ${message.type}: ${REJECTIONS[rejection]}`
      return { ok: false, reason, breaksStream: breaksStream(rejection, type) }
    }
    const parsed = applySchema(message, type!.schema)
    return parsed.ok ? parsed : { ...parsed, breaksStream: breaksStream('invalid', type) }
  }

  /**
   * Like `admit`, for a message from a service or from the node itself. Both are peers, and use no transport. Throws a
   * TypeError if the message is not plain data.
   */
  admitLocal({ message, bytes, offset }: Outgoing): Decoded {
    const type = this.types.get(message.type)
    if (type === undefined) return { ok: false, reason: `not a ${message.type}: ${REJECTIONS['unknown type']}` }
    return decodeMessage(bytes.subarray(offset), () => type.schema)
  }
}

function noSchema(): undefined {
  return undefined
}
