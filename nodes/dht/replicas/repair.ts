import type { NodeId } from '../../../sim/machine/machine.ts'
import { compareEntries, compareNode, merkleDigest, type MerkleEntry } from '../../merkle/merkle.ts'
import { comparePositions, ownersFrom, type Position, tokenAt } from '../../ring/ring.ts'
import { replicaCount } from '../state/contents.ts'
import type { Dht, SharedArcs } from '../state/dht.ts'
import { isDoubtful } from '../membership/doubt.ts'
import { fitting } from '../state/items.ts'
import { readItem } from '../state/long-values.ts'
import type { Member } from '../messages/member.ts'
import type { Compare, Comparison, Item } from '../messages/messages.ts'
import type { DhtState } from '../state/state.ts'

/**
 * Starts anti-entropy with a random member, to repair missed writes that no read has repaired. Each arc of the ring
 * that both replicate has a Merkle tree, and all roots go in one message (Dynamo, section 4.7).
 */
export function repairWithAnother(dht: Dht): void {
  const { state, ctx } = dht
  const { identity, history, standing } = state
  if (standing !== 'member') return
  const candidates = [...history.members.values()].filter(
    ({ id, uri }) => id !== identity.id && !isFetchingFrom(state, id) && !isDoubtful(dht, { id, uri }),
  )
  if (candidates.length === 0) return
  const other = ctx.random.named('repair').pick(candidates)
  const arcs = arcsSharedWith(state, other.id)
  if (arcs.size > 0) dht.rules.reconcile(dht, other, arcs)
}

export function sendRoots({ state, ctx }: Dht, { id, uri }: Member, arcs: SharedArcs): void {
  const parts = [...arcs].map(([arc, entries]): Comparison => ({
    arc,
    part: { prefix: '', digest: merkleDigest(entries, '') },
  }))
  ctx.send(uri, { type: 'Compare', view: state.history.view, to: id, by: state.identity.id, parts })
}

/** Anti-entropy skips a member that this node is still fetching from, to avoid transferring items twice. */
function isFetchingFrom({ sync }: DhtState, member: string): boolean {
  return sync?.sources.get(member)?.isDone === false
}

function arcsSharedWith(state: DhtState, other: string): SharedArcs {
  const { ring, wideKeys = [] } = state.history
  const mostReplicas = Math.max(state.quorums.replicas, ...wideKeys.map(({ prefix }) => replicaCount(state, prefix)))
  const arcs = new Map<Position, MerkleEntry[]>()
  // For each arc, the number of replicas that a key needs for both nodes to be among them.
  const neededReplicas = new Map<Position, number>()
  for (const [place, { position }] of ring.entries()) {
    const owners = ownersFrom(ring, place, mostReplicas)
    if (!owners.includes(other) || !owners.includes(state.identity.id)) continue
    arcs.set(position, [])
    neededReplicas.set(position, 1 + Math.max(owners.indexOf(other), owners.indexOf(state.identity.id)))
  }
  for (const [position, { key, digest }] of state.items) {
    const arc = ring[tokenAt(ring, position)]!.position
    if (replicaCount(state, key) >= (neededReplicas.get(arc) ?? Infinity)) arcs.get(arc)!.push([position, digest])
  }
  for (const entries of arcs.values()) entries.sort(([one], [another]) => comparePositions(one, another))
  return arcs
}

/** The two sides take turns descending the Merkle trees, then exchange the items that differ. */
export function onCompare(dht: Dht, from: NodeId, { by, parts }: Compare): void {
  const { state, ctx } = dht
  if (isFetchingFrom(state, by)) return
  const arcs = arcsSharedWith(state, by)
  const answer: Comparison[] = []
  const wanted: Position[] = []
  const given: Position[] = []
  for (const { arc, part } of parts) {
    const entries = arcs.get(arc)
    if (entries === undefined) continue
    if ('digest' in part) {
      for (const mine of compareNode(entries, part)) answer.push({ arc, part: mine })
    } else {
      const difference = compareEntries(entries, part.prefix, part.entries)
      wanted.push(...difference.wanted)
      given.push(...difference.given)
    }
  }
  const { view } = state.history
  const header = { view, to: by, by: state.identity.id }
  if (answer.length > 0) ctx.send(from, { type: 'Compare', ...header, parts: answer })
  if (wanted.length > 0) ctx.send(from, { type: 'Pull', ...header, positions: wanted })
  give(dht, from, by, given)
}

/** Sends one message's worth of these items to another replica. */
export function give(dht: Dht, to: NodeId, member: string, given: readonly Position[]): void {
  const { state, ctx } = dht
  if (given.length === 0) return
  state.tally.repaired += given.length
  const items = readSome(dht, given)
  if (items.length === 0) return
  ctx.send(to, {
    type: 'Handover',
    id: state.nextId++,
    view: state.history.view,
    to: member,
    items,
  })
}

/** Reads as many of these items as fit in one message, skipping corrupt ones. */
export function readSome(dht: Dht, positions: readonly Position[]): readonly Item[] {
  const { maxItemsPerMessage, maxBytesPerMessage } = dht.options
  const { items } = dht.state
  const first = positions.filter((position) => items.get(position)?.isLost === false).slice(0, maxItemsPerMessage)
  const fit = fitting(
    first.map((position) => items.get(position)!),
    maxBytesPerMessage,
  )
  return fit.flatMap(({ key }, place) => {
    const siblings = readItem(dht, first[place]!)
    return siblings === undefined ? [] : [{ key, siblings }]
  })
}
