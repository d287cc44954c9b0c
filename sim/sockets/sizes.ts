/** The sizes of node names and datagrams. */
import { utf8Length } from '../encoding/utf8.ts'
import type { NodeId } from '../machine/machine.ts'

export const MAX_NAME_BYTES = 64
/** The header of a datagram or handshake, without the sender's name. */
export const FIXED_HEADER_BYTES = 14
/** Each message in a datagram begins with its length. */
export const LENGTH_BYTES = 4

/** The largest datagram that no IP path fragments: IPv6's minimum MTU of 1,280 bytes, less room for headers. */
export const UNFRAGMENTED_BYTES = 1_200

/** Says why a node cannot have this name. Undefined if it can. */
export function describeBadName(name: NodeId): string | undefined {
  const bytes = utf8Length(name)
  if (bytes > 0 && bytes <= MAX_NAME_BYTES) return undefined
  return `"${name}" is not a valid node name: it must be 1 to ${MAX_NAME_BYTES} bytes long`
}

/** The size of the largest encoded message that this node can send in a datagram of `datagramBytes`. */
export function maxDatagramPayloadBytes(sender: NodeId, datagramBytes: number): number {
  return datagramBytes - FIXED_HEADER_BYTES - utf8Length(sender) - LENGTH_BYTES
}
