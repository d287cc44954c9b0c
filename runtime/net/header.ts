import type { NodeId } from '../../sim/machine/machine.ts'
import { describeBadName, FIXED_HEADER_BYTES } from '../../sim/sockets/sizes.ts'
import { crc32 } from '../../sim/encoding/checksum.ts'

/**
 * The header of every datagram and stream handshake, big-endian: `PT`, the wire version (1 byte), a checksum of all that
 * follows it (4), the sender's start time in milliseconds since the epoch (6), the length of the sender's name (1), and
 * the name in UTF-8.
 */
export interface Header {
  readonly from: NodeId
  readonly incarnation: number
  /** Whether a cluster label follows. This is the top bit of the incarnation. */
  readonly hasLabel: boolean
  /** The byte offset of the payload. */
  readonly end: number
}

/** Version 1 is that of releases up to 0.9, whose Raft servers and rings cannot work together with later ones. */
export const WIRE_VERSION = 2
export const OTHER_RELEASE =
  'the sender runs an incompatible release of Petrel. Run the same release on all nodes and clients'

const MAGIC_HIGH = 0x50
const MAGIC_LOW = 0x54
const CHECKSUM_AT = 3
const CHECKED_FROM = 7
const HAS_LABEL = 0x8000

/** Builds an incarnation's header template. `seal` fills in the checksum. */
export function headerOf(self: NodeId, incarnation: number, hasLabel = false): Uint8Array {
  const problem = describeBadName(self)
  if (problem !== undefined) throw new RangeError(problem)
  const name = new TextEncoder().encode(self)
  const bytes = new Uint8Array(FIXED_HEADER_BYTES + name.length)
  const view = new DataView(bytes.buffer)
  bytes[0] = MAGIC_HIGH
  bytes[1] = MAGIC_LOW
  bytes[2] = WIRE_VERSION
  view.setUint16(CHECKED_FROM, Math.floor(incarnation / 2 ** 32) | (hasLabel ? HAS_LABEL : 0))
  view.setUint32(CHECKED_FROM + 2, incarnation >>> 0)
  bytes[FIXED_HEADER_BYTES - 1] = name.length
  bytes.set(name, FIXED_HEADER_BYTES)
  return bytes
}

/** Writes the header and checksum into the space reserved before the payload. */
export function seal(bytes: Uint8Array, header: Uint8Array): void {
  bytes.set(header)
  const view = new DataView(bytes.buffer, bytes.byteOffset)
  view.setUint32(CHECKSUM_AT, crc32(bytes, CHECKED_FROM))
}

/** Parses and verifies a header, or returns a fixed error reason. Never throws. */
export function unseal(bytes: Uint8Array): Header | string {
  if (bytes.length < FIXED_HEADER_BYTES || bytes[0] !== MAGIC_HIGH || bytes[1] !== MAGIC_LOW) return 'not of this wire'
  if (bytes[2] !== WIRE_VERSION) return OTHER_RELEASE
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  if (view.getUint32(CHECKSUM_AT) !== crc32(bytes, CHECKED_FROM)) return 'checksum does not fit'
  const end = FIXED_HEADER_BYTES + bytes[FIXED_HEADER_BYTES - 1]!
  if (end === FIXED_HEADER_BYTES || end > bytes.length) return 'no sender'
  const from = nameAt(bytes, end)
  if (from === undefined) return 'no sender'
  const high = view.getUint16(CHECKED_FROM)
  const incarnation = (high & ~HAS_LABEL) * 2 ** 32 + view.getUint32(CHECKED_FROM + 2)
  return { from, incarnation, hasLabel: high >= HAS_LABEL, end }
}

const decoder = new TextDecoder('utf-8', { fatal: true })
/** Caches the last decoded name, since consecutive messages often have the same sender. */
const last = { name: '', bytes: new Uint8Array(0) }

function nameAt(bytes: Uint8Array, end: number): string | undefined {
  const name = bytes.subarray(FIXED_HEADER_BYTES, end)
  if (equal(name, last.bytes)) return last.name
  try {
    last.name = decoder.decode(name)
    last.bytes = name.slice()
    return last.name
  } catch {
    return undefined
  }
}

function equal(one: Uint8Array, other: Uint8Array): boolean {
  if (one.length !== other.length) return false
  for (let index = 0; index < one.length; index++) if (one[index] !== other[index]) return false
  return true
}
