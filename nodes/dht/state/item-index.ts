/** What a node knows about its items as a whole. It follows each change, so that no event has to visit them all. */
import { EVERYWHERE, justAfter, type MerkleTree, setEntry, type Span, treeOf } from '../../merkle/tree.ts'
import { ownersFrom, type Position, type Ring } from '../../ring/ring.ts'
import { isTombstone } from '../../versions/siblings.ts'
import { wideQuorums } from '../messages/wide-keys.ts'
import { addUsage, noUsage, usageOf } from './usage.ts'
import type { Dht } from './dht.ts'
import type { DhtState, ItemIndex, StoredItem } from './state.ts'

export const DEGREES = 360

export function emptyIndex(): ItemIndex {
  return { all: treeOf(), wide: [], foreign: [], liveByDegree: new Map(), lost: new Set(), usage: noUsage() }
}

/** Returns the number of a key's replicas in the current view. */
export function replicaCount({ history, quorums }: DhtState, key: string): number {
  return (wideQuorums(quorums, history.wideKeys, history.members.size, key) ?? quorums).replicas
}

/** Follows one change of an item. `before` is undefined if it is new, and `after` if it has been removed. */
export function indexChange(
  dht: Dht,
  position: Position,
  before: StoredItem | undefined,
  after: StoredItem | undefined,
): void {
  const { state } = dht
  const { all, wide, lost } = state.index
  const { key } = (after ?? before)!
  setEntry(all, position, after?.digest)
  for (const { replicas, tree } of wide)
    if (replicaCount(state, key) >= replicas) setEntry(tree, position, after?.digest)
  if (before !== undefined) count(dht, position, before, -1)
  if (after !== undefined) count(dht, position, after, 1)
  if (after?.isLost === true) lost.add(position)
  else lost.delete(position)
}

function count({ state, rules }: Dht, position: Position, item: StoredItem, sign: 1 | -1): void {
  const { liveByDegree, usage } = state.index
  addUsage(usage, usageOf(item, rules), sign)
  if (isTombstone(item.siblings)) return
  const degree = Math.floor((Number.parseInt(position.slice(0, 8), 16) / 0x1_0000_0000) * DEGREES)
  const live = (liveByDegree.get(degree) ?? 0) + sign
  if (live === 0) liveByDegree.delete(degree)
  else liveByDegree.set(degree, live)
}

/** Follows a change of the ring or of its quorums. */
export function indexView(state: DhtState): void {
  const { index, history, quorums, identity } = state
  const isOwn = ({ token }: Stretch): boolean => ownersFrom(history.ring, token, quorums.replicas).includes(identity.id)
  index.foreign = stretchesOf(history.ring)
    .filter((stretch) => !isOwn(stretch))
    .map(({ span }) => span)

  // The keys of a tree depend on the number of replicas of each prefix, which changes only in a small ring.
  const counts = (history.wideKeys ?? []).map(({ prefix }) => replicaCount(state, prefix))
  const wideCounts = counts.filter((replicas) => replicas > quorums.replicas).sort((one, other) => one - other)
  if (wideCounts.join() === index.wide.map(({ replicas }) => replicas).join()) return
  index.wide = wideCounts.map((replicas) => ({ replicas, tree: treeOfWide(state, replicas) }))
}

function treeOfWide(state: DhtState, replicas: number): MerkleTree {
  const tree = treeOf()
  for (const [position, { key, digest }] of state.items)
    if (replicaCount(state, key) >= replicas) setEntry(tree, position, digest)
  return tree
}

/** The number of replicas of the widest keys. */
export function mostReplicas({ index, quorums }: DhtState): number {
  return index.wide.at(-1)?.replicas ?? quorums.replicas
}

/** Returns the tree of the keys that have at least this many replicas, which must not exceed `mostReplicas`. */
export function treeWithReplicas({ index, quorums }: DhtState, needed: number): MerkleTree {
  return needed <= quorums.replicas ? index.all : index.wide.find(({ replicas }) => replicas >= needed)!.tree
}

/** Positions that belong to one token. */
export interface Stretch {
  /** The token's place in the ring. */
  readonly token: number
  readonly span: Span
  /** The highest position of the span. */
  readonly last: Position
}

const HIGHEST: Position = 'f'.repeat(40)

/** Divides all positions among the tokens, in order. The first token also has those after the last one. */
export function stretchesOf(ring: Ring): readonly Stretch[] {
  const stretches: Stretch[] = []
  let from = EVERYWHERE.from
  for (const [token, { position }] of ring.entries()) {
    const to = justAfter(position)
    stretches.push({ token, span: { from, to }, last: position })
    from = to
  }
  stretches.push({ token: 0, span: { from, to: EVERYWHERE.to }, last: HIGHEST })
  return stretches
}

/** The positions after this one, or all if it is empty. */
export function spanAfter(position: Position): Span {
  return { from: justAfter(position), to: EVERYWHERE.to }
}
