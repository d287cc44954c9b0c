import { sha1OfText } from '../ring/sha1.ts'

/**
 * Merkle trees over entries with a hexadecimal position and a digest. A node covers all positions with its prefix and
 * has one child per next digit. Two similar replicas find their differences by comparing only a few nodes (A Digital
 * Signature Based on a Conventional Encryption Function, Merkle, CRYPTO '87; Dynamo, section 4.7). A node hashes the
 * concatenation of its children, because with a sum or XOR two differences could cancel out.
 */
export type MerkleEntry = readonly [place: string, digest: string]

/** A tree node's digest or, for a leaf, its entries. */
export type MerklePart =
  | { readonly prefix: string; readonly digest: string }
  | { readonly prefix: string; readonly entries: readonly MerkleEntry[] }

/** A node with at most this many entries is a leaf. */
const LEAF_ENTRIES = 4
const DIGITS = '0123456789abcdef'
/** Digests are truncated to this many hex digits. They detect differences and provide no security. */
const DIGEST_DIGITS = 16

/** Returns the digest of the node at `prefix`, or '' if it is empty. `entries` must be sorted by position. */
export function merkleDigest(entries: readonly MerkleEntry[], prefix: string): string {
  const [start, end] = rangeOf(entries, prefix)
  return digestBetween(entries, start, end, prefix.length)
}

/**
 * Compares a peer's node with the local one. Returns nothing if they are equal, the local entries if it is a leaf, and
 * otherwise the digests of all 16 children, including empty ones.
 */
export function compareNode(
  entries: readonly MerkleEntry[],
  { prefix, digest }: { readonly prefix: string; readonly digest: string },
): readonly MerklePart[] {
  const [start, end] = rangeOf(entries, prefix)
  if (digestBetween(entries, start, end, prefix.length) === digest) return []
  if (end - start <= LEAF_ENTRIES) return [{ prefix, entries: entries.slice(start, end) }]
  return [...DIGITS].map((digit) => ({ prefix: prefix + digit, digest: merkleDigest(entries, prefix + digit) }))
}

/** Compares the entries under a prefix. Returns the positions to request (`wanted`) and to send (`given`). */
export function compareEntries(
  entries: readonly MerkleEntry[],
  prefix: string,
  theirs: readonly MerkleEntry[],
): { readonly wanted: readonly string[]; readonly given: readonly string[] } {
  const [start, end] = rangeOf(entries, prefix)
  const ours = new Map(entries.slice(start, end))
  const known = new Map(theirs)
  return {
    wanted: theirs.flatMap(([position, digest]) => (ours.get(position) === digest ? [] : [position])),
    given: [...ours].flatMap(([position, digest]) => (known.get(position) === digest ? [] : [position])),
  }
}

function digestBetween(entries: readonly MerkleEntry[], start: number, end: number, depth: number): string {
  if (start === end) return ''
  if (end - start <= LEAF_ENTRIES)
    return digestOf(entries.slice(start, end).map(([position, digest]) => position + digest))
  const children: string[] = []
  let from = start
  while (from < end) {
    const digit = entries[from]![0][depth]!
    let to = from
    while (to < end && entries[to]![0][depth] === digit) to++
    children.push(digit + digestBetween(entries, from, to, depth + 1))
    from = to
  }
  return digestOf(children)
}

function digestOf(words: readonly string[]): string {
  return sha1OfText(words.join(' ')).slice(0, DIGEST_DIGITS)
}

/** Returns the index range of the entries with this prefix. The end is exclusive. */
function rangeOf(entries: readonly MerkleEntry[], prefix: string): readonly [start: number, end: number] {
  const start = lowerBound(entries, prefix)
  // 'g' sorts after every hex digit, and so after every position with this prefix.
  return [start, lowerBound(entries, `${prefix}g`)]
}

function lowerBound(entries: readonly MerkleEntry[], position: string): number {
  let low = 0
  let high = entries.length
  while (low < high) {
    const middle = (low + high) >> 1
    if (entries[middle]![0] < position) low = middle + 1
    else high = middle
  }
  return low
}
