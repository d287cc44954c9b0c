/**
 * How two similar replicas find their differences by comparing only a few nodes of their trees (A Digital Signature
 * Based on a Conventional Encryption Function, Merkle, CRYPTO '87; Dynamo, section 4.7). A node covers all positions
 * with its prefix, and has one child for each next digit.
 */
import {
  digestAt,
  DIGITS,
  entriesIn,
  type MerkleEntry,
  type MerkleTree,
  overlapOf,
  type Span,
  spanOfPrefix,
  type Sum,
  sumOf,
} from './tree.ts'

/** The part of a tree that two replicas compare. Its spans are in order. */
export interface Section {
  readonly tree: MerkleTree
  readonly spans: readonly Span[]
}

/** A tree node's digest or, for a leaf, its entries. */
export type MerklePart =
  | { readonly prefix: string; readonly digest: string }
  | { readonly prefix: string; readonly entries: readonly MerkleEntry[] }

/** A node with at most this many entries is a leaf. */
const LEAF_ENTRIES = 4

/** Returns the digest of the node at `prefix`, or '' if it is empty. It detects differences and provides no security. */
export function merkleDigest(section: Section, prefix: string): string {
  return digestOf(sumUnder(section, prefix))
}

/**
 * Compares a peer's node with the local one. Returns nothing if they are equal, the local entries if it is a leaf, and
 * otherwise the digests of all 16 children, including empty ones.
 */
export function compareNode(
  section: Section,
  { prefix, digest }: { readonly prefix: string; readonly digest: string },
): readonly MerklePart[] {
  const sum = sumUnder(section, prefix)
  if (digestOf(sum) === digest) return []
  if (sum.count <= LEAF_ENTRIES) return [{ prefix, entries: [...entriesUnder(section, prefix)] }]
  return Array.from(DIGITS, (digit) => ({ prefix: prefix + digit, digest: merkleDigest(section, prefix + digit) }))
}

/** Compares a peer's leaf. Returns the positions to request (`wanted`), and at most `maxGiven` to send. */
export function compareEntries(
  section: Section,
  prefix: string,
  theirs: readonly MerkleEntry[],
  maxGiven = Infinity,
): { readonly wanted: readonly string[]; readonly given: readonly string[] } {
  const known = new Map(theirs)
  const wanted = theirs.filter(([position, digest]) => digestAt(section.tree, position) !== digest)
  const given = entriesUnder(section, prefix)
    .filter(([position, digest]) => known.get(position) !== digest)
    .take(maxGiven)
  return { wanted: wanted.map(([position]) => position), given: Array.from(given, ([position]) => position) }
}

export function* entriesUnder(section: Section, prefix: string): Generator<MerkleEntry> {
  for (const span of spansUnder(section, prefix)) yield* entriesIn(section.tree, span)
}

function sumUnder(section: Section, prefix: string): Sum {
  return sumOf(section.tree, spansUnder(section, prefix))
}

function spansUnder({ spans }: Section, prefix: string): readonly Span[] {
  const whole = spanOfPrefix(prefix)
  return spans.map((span) => overlapOf(span, whole))
}

function digestOf({ count, high, low }: Sum): string {
  return count === 0 ? '' : hexOf(high) + hexOf(low)
}

function hexOf(word: number): string {
  return (word >>> 0).toString(16).padStart(8, '0')
}
