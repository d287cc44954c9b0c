import type { NodeId } from '../../../sim/machine/machine.ts'

/** A position on the ring: an integer from 0 to 2^bits − 1. */
export type Identifier = number

/** A node and its position on the ring. */
export interface Peer {
  readonly node: NodeId
  readonly id: Identifier
}

/** Identifiers must fit an unsigned 32-bit integer. */
export const MAX_BITS = 32

/** Maps a key or a node name to an identifier. Different nodes must get different identifiers. */
export type Identify = (text: string) => Identifier

/** 2^exponent, for exponents up to 52. */
export function powerOfTwo(exponent: number): number {
  let power = 1
  for (let count = 0; count < exponent; count++) power *= 2
  return power
}

/** The clockwise distance between two identifiers, from 0 to `size` − 1. */
export function distance(from: Identifier, to: Identifier, size: number): number {
  return to >= from ? to - from : to - from + size
}

/**
 * Whether `id` is in the clockwise interval (from, to), as in Stoica et al., figure 5. If the ends are equal, the
 * interval is the whole ring except that identifier.
 */
export function isBetween(from: Identifier, id: Identifier, to: Identifier): boolean {
  return from < to ? from < id && id < to : id !== from && id !== to && (id > from || id < to)
}

/** Whether `id` is in the clockwise interval (from, to], which is the whole ring if the ends are equal. */
export function isWithin(from: Identifier, id: Identifier, to: Identifier): boolean {
  return from === to || id === to || isBetween(from, id, to)
}
