import { crc32 } from 'node:zlib'
import type { Tagged } from '../../sim/machine/machine.ts'
import type { Protocol, Schema, Transport } from '../../sim/machine/protocol.ts'
import { applySchema, decodeMessage } from '../../sim/encoding/wire.ts'
import { breaksStream, type Carrier, findRejection, type Rejection } from '../../sim/sockets/acceptance.ts'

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
  /** A hash of all type names and their transports. */
  readonly hash: number
  private readonly types: ReadonlyMap<string, WireType>

  /** The protocol hash omits `ofServices`, because nodes of the first release accept only their own hash. */
  constructor(protocol: Protocol, ofServices: Protocol = {}) {
    const entries = Object.entries({ ...protocol, ...ofServices }).map(
      ([name, { transport, schema, open }]) => [name, { transport, schema, isOpen: open === true }] as const,
    )
    this.types = new Map(entries)
    const words = Object.entries(protocol)
      .map(([name, { transport }]) => `${name} ${transport}`)
      .sort()
    this.hash = crc32(words.join('\n'))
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
}

function noSchema(): undefined {
  return undefined
}
