import { hashPlain } from '../../sim/encoding/hash.ts'

/** An entry of a tree: a hexadecimal position, and the digest of what is stored there. */
export type MerkleEntry = readonly [place: string, digest: string]

/** The number of some entries, and the sum of their hashes in two words of 32 bits. */
export interface Sum {
  count: number
  high: number
  low: number
}

/**
 * Entries in the order of their positions, with one level for each digit. Every node has the sum of all entries below
 * it, so a change or a sum over any span takes one step for each level. An entry's hash covers its position, so that
 * equal changes to two entries do not cancel out (Incremental Cryptography, Bellare and Micciancio, EUROCRYPT '97).
 */
export interface MerkleTree extends Sum {
  /** A node has either one child for each digit, or its own sorted entries. */
  children: MerkleTree[] | null
  positions: string[]
  digests: string[]
}

/** The positions from `from` up to, but not including, `to`. A bound is a position or a prefix of one. */
export interface Span {
  readonly from: string
  readonly to: string
}

export const DIGITS = '0123456789abcdef'
/** Sorts after every hex digit. */
const END = 'g'
const SPLIT_ABOVE = 64
const JOIN_BELOW = 32

export function spanOfPrefix(prefix: string): Span {
  return { from: prefix, to: prefix + END }
}

export const EVERYWHERE: Span = spanOfPrefix('')

/** Returns the lowest bound that is above a position. */
export function justAfter(position: string): string {
  return `${position}0`
}

/** Returns the common part of two spans, which may be empty. */
export function overlapOf(one: Span, other: Span): Span {
  return { from: one.from > other.from ? one.from : other.from, to: one.to < other.to ? one.to : other.to }
}

export function treeOf(entries: Iterable<MerkleEntry> = []): MerkleTree {
  const tree: MerkleTree = { count: 0, high: 0, low: 0, children: null, positions: [], digests: [] }
  for (const [position, digest] of entries) setEntry(tree, position, digest)
  return tree
}

/** Adds or replaces an entry. Without a digest, removes it. */
export function setEntry(tree: MerkleTree, position: string, digest: string | undefined): void {
  change(tree, 0, position, digest)
}

/** Returns the change to the node's sum. */
function change(node: MerkleTree, depth: number, position: string, digest: string | undefined): Sum {
  const difference =
    node.children === null
      ? changeEntries(node, position, digest)
      : change(node.children[digitAt(position, depth)]!, depth + 1, position, digest)
  add(node, difference)
  if (node.children === null && node.count > SPLIT_ABOVE) split(node, depth)
  else if (node.children !== null && node.count < JOIN_BELOW) join(node)
  return difference
}

function changeEntries({ positions, digests }: MerkleTree, position: string, digest: string | undefined): Sum {
  const difference = emptySum()
  const place = countBelow(positions, position)
  const isThere = positions[place] === position
  if (isThere) add(difference, sumOfEntry(position, digests[place]!), -1)
  if (digest !== undefined) add(difference, sumOfEntry(position, digest))

  if (digest !== undefined && isThere) digests[place] = digest
  else if (digest !== undefined) {
    positions.splice(place, 0, position)
    digests.splice(place, 0, digest)
  } else if (isThere) {
    positions.splice(place, 1)
    digests.splice(place, 1)
  }
  return difference
}

function split(node: MerkleTree, depth: number): void {
  const children = Array.from(DIGITS, () => treeOf())
  for (const [position, digest] of entriesIn(node, EVERYWHERE))
    change(children[digitAt(position, depth)]!, depth + 1, position, digest)
  node.children = children
  node.positions = []
  node.digests = []
}

/** The children of a node with so few entries have been joined already. */
function join(node: MerkleTree): void {
  node.positions = node.children!.flatMap(({ positions }) => positions)
  node.digests = node.children!.flatMap(({ digests }) => digests)
  node.children = null
}

export function digestAt(tree: MerkleTree, position: string): string | undefined {
  let node = tree
  for (let depth = 0; node.children !== null; depth++) node = node.children[digitAt(position, depth)]!
  const place = countBelow(node.positions, position)
  return node.positions[place] === position ? node.digests[place] : undefined
}

/** Yields the entries of a span in order. The tree must not change meanwhile. */
export function* entriesIn(node: MerkleTree, span: Span, prefix = ''): Generator<MerkleEntry> {
  const { children, positions, digests } = node
  if (children === null) {
    const end = countBelow(positions, span.to)
    for (let place = countBelow(positions, span.from); place < end; place++) yield [positions[place]!, digests[place]!]
    return
  }
  for (const [digit, child] of children.entries()) {
    const own = prefix + DIGITS[digit]
    if (child.count > 0 && own < span.to && own + END > span.from) yield* entriesIn(child, span, own)
  }
}

/** Returns the sum of the entries in some spans that do not overlap. */
export function sumOf(tree: MerkleTree, spans: readonly Span[]): Sum {
  const sum = emptySum()
  for (const { from, to } of spans) {
    if (from >= to) continue
    add(sum, sumBelow(tree, to))
    add(sum, sumBelow(tree, from), -1)
  }
  return sum
}

function sumBelow(tree: MerkleTree, bound: string): Sum {
  const sum = emptySum()
  let node = tree
  for (let depth = 0; node.children !== null; depth++) {
    if (depth === bound.length) return sum
    const digit = bound[depth] === END ? DIGITS.length : digitAt(bound, depth)
    for (let earlier = 0; earlier < digit; earlier++) add(sum, node.children[earlier]!)
    if (digit === DIGITS.length) return sum
    node = node.children[digit]!
  }
  const count = countBelow(node.positions, bound)
  if (count === node.count) add(sum, node)
  else for (let place = 0; place < count; place++) add(sum, sumOfEntry(node.positions[place]!, node.digests[place]!))
  return sum
}

function emptySum(): Sum {
  return { count: 0, high: 0, low: 0 }
}

function sumOfEntry(position: string, digest: string): Sum {
  const high = hashPlain(digest, hashPlain(position, 1))
  const low = hashPlain(position, hashPlain(digest, 2))
  return { count: 1, high: high | 0, low: low | 0 }
}

function add(sum: Sum, { count, high, low }: Sum, sign: 1 | -1 = 1): void {
  sum.count += sign * count
  sum.high = (sum.high + sign * high) | 0
  sum.low = (sum.low + sign * low) | 0
}

function digitAt(position: string, depth: number): number {
  return DIGITS.indexOf(position[depth]!)
}

function countBelow(positions: readonly string[], bound: string): number {
  let low = 0
  let high = positions.length
  while (low < high) {
    const middle = (low + high) >> 1
    if (positions[middle]! < bound) low = middle + 1
    else high = middle
  }
  return low
}
