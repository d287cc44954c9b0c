import type { PlainData, Tagged } from '../machine/machine.ts'
import type { Protocol } from '../machine/protocol.ts'
import { hashPlain } from '../encoding/hash.ts'
import { CHECKSUM_BYTES, decodeFrame, decodeMessage, encodeFrame } from '../encoding/wire.ts'
import type { Broadcast } from '../network/broadcast.ts'

/** A message together with its encoding, or with a hash that detects mutation. */
export class Parcel {
  readonly message: Tagged
  /** The encoding. Only that of a corrupted message has the checksum of a frame, since no other could fail it. */
  readonly bytes: Uint8Array | undefined
  /** The hash of the message when it was sent. */
  readonly content: number
  readonly isCorrupted: boolean

  constructor(message: Tagged, bytes: Uint8Array | undefined, content: number, isCorrupted = false) {
    this.message = message
    this.bytes = bytes
    this.content = content
    this.isCorrupted = isCorrupted
  }

  /** The size of the encoded message, or 0 if it was not encoded. */
  get encodedBytes(): number {
    if (this.bytes === undefined) return 0
    return this.isCorrupted ? this.bytes.length - CHECKSUM_BYTES : this.bytes.length
  }
}

export function messageIn(body: Tagged | Parcel): Tagged {
  return body instanceof Parcel ? body.message : body
}

/** Wraps messages on sending and unwraps them on arrival. */
export class Parcels {
  private readonly protocol: Protocol
  private readonly wire: boolean
  private readonly watched: boolean

  /** `wire` encodes each message. `watched` hashes it, to detect mutation in flight. */
  constructor(protocol: Protocol, wire: boolean, watched: boolean) {
    this.protocol = protocol
    this.wire = wire
    this.watched = watched
  }

  pack(message: Tagged, broadcast: Broadcast): Parcel {
    const bytes = this.wire ? broadcast.encodingOf(message) : undefined
    return new Parcel(message, bytes, this.watched ? broadcast.hashOf(message) : 0)
  }

  /** Encodes the message regardless of `wire`, and flips the bit that `drawn` selects. */
  packCorrupted(message: Tagged, drawn: number): Parcel {
    const plain = message as unknown as PlainData
    const bytes = encodeFrame(plain)
    bytes[drawn % bytes.length]! ^= 1 << ((drawn >>> 16) & 7)
    return new Parcel(message, bytes, this.watched ? hashPlain(plain, 0) : 0, true)
  }

  /** Whether the message was mutated after it was sent. */
  changed(parcel: Parcel): boolean {
    return this.watched && hashPlain(parcel.message as unknown as PlainData, 0) !== parcel.content
  }

  /** Returns the message, or the reason why it could not be decoded. `protocol` is the receiver's, if it has its own. */
  open(parcel: Parcel, protocol: Protocol = this.protocol): Tagged | string {
    if (parcel.bytes === undefined) return parcel.message
    const decode = parcel.isCorrupted ? decodeFrame : decodeMessage
    const decoded = decode(parcel.bytes, (name) => protocol[name]?.schema)
    return decoded.ok ? decoded.message : decoded.reason
  }
}
