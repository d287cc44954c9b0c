import type { NodeId } from '../../../sim/machine/machine.ts'
import { compareEntries, compareNode, merkleDigest, type Section } from '../../merkle/merkle.ts'
import { DIGITS } from '../../merkle/tree.ts'
import { ownersFrom, type Position } from '../../ring/ring.ts'
import { mostReplicas, stretchesOf, treeWithReplicas } from '../state/item-index.ts'
import { isFull } from '../state/quota.ts'
import type { Dht, SharedArcs } from '../state/dht.ts'
import { isDoubtful } from '../membership/doubt.ts'
import { fitting } from '../state/items.ts'
import { readItem } from '../state/long-values.ts'
import type { Member } from '../messages/member.ts'
import type { Compare, Comparison, Item } from '../messages/messages.ts'
import type { DhtState } from '../state/state.ts'

/** One message of an exchange follows about this many differences. The next exchange finds the others. */
const MAX_DIFFERENCES = 1_000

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
  const unfinished = candidates.find(({ id }) => id === state.repairsWith)
  state.repairsWith = null
  if (candidates.length === 0) return
  const other = unfinished ?? ctx.random.named('repair').pick(candidates)
  const arcs = arcsSharedWith(state, other.id)
  if (arcs.size > 0) dht.rules.reconcile(dht, other, arcs)
}

export function sendRoots({ state, ctx }: Dht, { id, uri }: Member, arcs: SharedArcs): void {
  const parts = [...arcs].map(([arc, section]): Comparison => ({
    arc,
    part: { prefix: '', digest: merkleDigest(section, '') },
  }))
  ctx.send(uri, { type: 'Compare', view: state.history.view, to: id, by: state.identity.id, parts })
}

/** Anti-entropy skips a member that this node is still fetching from, to avoid transferring items twice. */
function isFetchingFrom({ sync }: DhtState, member: string): boolean {
  return sync?.sources.get(member)?.isDone === false
}

function arcsSharedWith(state: DhtState, other: string): SharedArcs {
  const { ring } = state.history
  const arcs = new Map<Position, Section>()
  for (const { token, span } of stretchesOf(ring)) {
    const owners = ownersFrom(ring, token, mostReplicas(state))
    if (!owners.includes(other) || !owners.includes(state.identity.id)) continue
    // The number of replicas that a key needs for both nodes to be among them.
    const needed = 1 + Math.max(owners.indexOf(other), owners.indexOf(state.identity.id))
    const arc = ring[token]!.position
    arcs.set(arc, { tree: treeWithReplicas(state, needed), spans: [...(arcs.get(arc)?.spans ?? []), span] })
  }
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
  const hasEnough = (): boolean => Math.max(answer.length, wanted.length, given.length) >= MAX_DIFFERENCES
  for (const { arc, part } of fromAnywhere(dht, parts)) {
    const section = arcs.get(arc)
    if (hasEnough()) break
    if (section === undefined) continue
    if ('digest' in part) {
      for (const mine of compareNode(section, part)) answer.push({ arc, part: mine })
    } else {
      const difference = compareEntries(section, part.prefix, part.entries, MAX_DIFFERENCES)
      wanted.push(...difference.wanted)
      given.push(...difference.given)
    }
  }
  const { view } = state.history
  const header = { view, to: by, by: state.identity.id }
  if (answer.length > 0) ctx.send(from, { type: 'Compare', ...header, parts: answer })
  if (wanted.length > 0) ctx.send(from, { type: 'Pull', ...header, positions: wanted })
  give(dht, from, by, given)
  if (hasEnough()) continueSoon(dht, by)
}

/** The remaining differences need not wait for the usual time, unless one side has no room for them. */
function continueSoon({ state, ctx, options }: Dht, member: string): void {
  if (state.repairsWith !== null || state.isFull || isFull(state, member)) return
  state.repairsWith = member
  ctx.setTimer('repair', options.retryMs)
}

/** Begins a long list at a random place, so that differences which cannot be repaired do not hide the others. */
function fromAnywhere({ ctx }: Dht, parts: readonly Comparison[]): readonly Comparison[] {
  if (parts.length * DIGITS.length <= MAX_DIFFERENCES) return parts
  const first = ctx.random.named('compare').integer(0, parts.length - 1)
  return [...parts.slice(first), ...parts.slice(0, first)]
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
