import type { Random } from '../../sim/machine/machine.ts'

/**
 * A ring position in lower-case hex. All positions of a ring have the same length, so they compare correctly as
 * strings: 40 digits for a ring of 2^160, 8 for one of 2^32.
 */
export type Position = string

/** A virtual node: a position on the ring and its owner. */
export interface Token {
  readonly position: Position
  readonly owner: string
}

/** Tokens in the order of their positions. Plain data. */
export type Ring = readonly Token[]

/**
 * Builds a ring (Consistent Hashing and Random Trees, Karger et al., STOC 1997, section 4). Each owner has several
 * tokens, so the keys that it gains or loses are spread over many nodes. If two owners have the same token, the smaller
 * id gets it.
 */
export function ringOf(owners: Iterable<{ readonly id: string; readonly tokens: readonly Position[] }>): Ring {
  const tokens: Token[] = []
  for (const { id, tokens: positions } of owners) {
    for (const position of positions) tokens.push({ position, owner: id })
  }
  tokens.sort(
    (one, other) => comparePositions(one.position, other.position) || comparePositions(one.owner, other.owner),
  )
  return tokens.filter(({ position }, place) => position !== tokens[place - 1]?.position)
}

/** Compares by code unit, which is numeric order for hex strings of equal length. */
export function comparePositions(one: string, other: string): number {
  return one < other ? -1 : one > other ? 1 : 0
}

/** Returns the index of the first token at or after a position, wrapping around at the end. */
export function tokenAt(ring: Ring, position: Position): number {
  let low = 0
  let high = ring.length
  while (low < high) {
    const middle = (low + high) >> 1
    if (ring[middle]!.position < position) low = middle + 1
    else high = middle
  }
  return low === ring.length ? 0 : low
}

/**
 * Returns up to `count` distinct owners clockwise from a position. This is Dynamo's preference list (DeCandia et al.,
 * SOSP 2007, section 4.3).
 */
export function ownersAt(ring: Ring, position: Position, count: number): readonly string[] {
  return ownersFrom(ring, tokenAt(ring, position), count)
}

/** Like `ownersAt`, but starts at a token index. */
export function ownersFrom(ring: Ring, first: number, count: number): readonly string[] {
  const owners: string[] = []
  for (let step = 0; step < ring.length && owners.length < count; step++) {
    const { owner } = ring[(first + step) % ring.length]!
    if (!owners.includes(owner)) owners.push(owner)
  }
  return owners
}

/** Returns a uniformly random position with this many hex digits. */
export function drawPosition(random: Random, digits: number): Position {
  let position = ''
  while (position.length < digits) position += random.integer(0, 0xffff).toString(16).padStart(4, '0')
  return position.slice(0, digits)
}
