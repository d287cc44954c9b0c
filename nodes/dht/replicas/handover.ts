import type { NodeId } from '../../../sim/machine/machine.ts'
import type { Position } from '../../ring/ring.ts'
import { drop, keep } from '../state/contents.ts'
import type { Dht } from '../state/dht.ts'
import { isDoubtful } from '../membership/doubt.ts'
import { replicaCount } from '../state/item-index.ts'
import { fitting } from '../state/items.ts'
import { readItem } from '../state/long-values.ts'
import type { Member } from '../messages/member.ts'
import type { HandedOver, Handover, Item } from '../messages/messages.ts'
import { isAnswered, mayAsk, newPatience } from '../state/patience.ts'
import { makeDurable } from '../state/persistence.ts'
import { isFull } from '../state/quota.ts'
import { openWindow } from '../state/strays.ts'
import { whenDurable } from '../requests/group-commit.ts'
import { othersOf } from '../membership/membership.ts'
import { isEveryoneAt } from '../membership/settle.ts'

/** The maximum number of pending handovers. Older ones are forgotten and sent again later. */
const MAX_IN_FLIGHT = 64

/**
 * Sends stray copies, held as a fallback or left from an older ring, to their replicas, and keeps them until all have
 * acknowledged. This implements hinted handoff (Dynamo, section 4.6) and the last step of migration. It goes round the
 * ring in windows, and moves on once a window has nothing more for any member that can take it.
 */
export function handOver(dht: Dht, isAfterProgress = false): void {
  const { state, ctx } = dht
  if (state.index.foreign.length === 0) return
  const { positions, next } = openWindow(dht)
  const itemsBefore = state.items.size
  let isAwaiting = false
  for (const [id, untaken] of dropOrSort(dht, positions)) {
    const member = state.history.members.get(id)
    if (member === undefined || isDoubtful(dht, member)) continue
    if (maySend(dht, id)) offerTo(dht, member, untaken)
    isAwaiting ||= !isFull(state, id)
  }
  if (isAwaiting || next === state.straysAfter || isAboutToSettle(dht)) return
  state.straysAfter = next
  const hasProgressed = isAfterProgress || state.items.size < itemsBefore
  if (next !== '' && hasProgressed) ctx.setTimer('handover', 0)
}

/** Drops the copies that can go. Returns the others by each replica that has yet to take them. */
function dropOrSort(dht: Dht, positions: readonly Position[]): ReadonlyMap<string, readonly Position[]> {
  const { state } = dht
  const byHome = new Map<string, Position[]>()
  for (const position of positions) {
    const { isLost } = state.items.get(position)!
    // A corrupt item cannot be handed over. Drop it once the ring has settled.
    if (dht.rules.mayDrop(dht, position) || (isLost && isEveryoneAt(state))) drop(dht, position)
    const takers = state.strays.get(position)
    if (isLost || takers === undefined) continue
    for (const id of homesFor(dht, position))
      if (!takers.has(id)) byHome.getOrInsertComputed(id, () => []).push(position)
  }
  return byHome
}

/** The members are fetching their keys themselves. Until they have, no copy can be dropped, so the handover waits. */
function isAboutToSettle(dht: Dht): boolean {
  const { state } = dht
  const isStuck = (member: Member): boolean => isDoubtful(dht, member) || isFull(state, member.id)
  return !isEveryoneAt(state) && !othersOf(state).some(isStuck)
}

/** Sends a member one batch at a time, with backoff, so that large batches do not pile up. */
function maySend(dht: Dht, id: string): boolean {
  const { ctx, options } = dht
  const { takers } = dht.state
  const patience = takers.get(id)
  if (patience !== undefined) return mayAsk(patience, ctx.now, options.requestTimeoutMs)
  takers.set(id, newPatience(ctx.now, options.choresEveryMs))
  return true
}

function homesFor(dht: Dht, position: Position): readonly string[] {
  const { state, rules } = dht
  const { key } = state.items.get(position)!
  return rules.ownersToMoveTo(state.history.ring, position, replicaCount(state, key))
}

function offerTo(dht: Dht, member: Member, all: readonly Position[]): void {
  const { state, ctx } = dht
  const { maxItemsPerMessage, maxBytesPerMessage } = dht.options
  const first = all.slice(0, maxItemsPerMessage).map((position) => state.items.get(position)!)
  const items: Item[] = []
  const digests = new Map<Position, string>()
  for (const [place, { key, digest }] of fitting(first, maxBytesPerMessage).entries()) {
    const siblings = readItem(dht, all[place]!)
    if (siblings === undefined) continue
    items.push({ key, siblings })
    digests.set(all[place]!, digest)
  }
  if (items.length === 0) return
  const id = state.nextId++
  state.handovers.set(id, { to: member.id, digests })
  for (const oldest of state.handovers.keys()) {
    if (state.handovers.size <= MAX_IN_FLIGHT) break
    state.handovers.delete(oldest)
  }
  ctx.send(member.uri, { type: 'Handover', id, view: state.history.view, to: member.id, items })
}

export function onHandover(dht: Dht, from: NodeId, handover: Handover): void {
  if (!keep(dht, handover.items).areAll) {
    makeDurable(dht)
    return
  }
  const { id, view } = handover
  const message = { type: 'HandedOver', id, view, by: dht.state.identity.id } as const
  whenDurable(dht, { kind: 'answer', to: from, message })
}

export function onHandedOver(dht: Dht, { id, view, by }: HandedOver): void {
  const { state, ctx } = dht
  const handover = state.handovers.get(id)
  if (handover?.to !== by || view !== state.history.view) return
  state.handovers.delete(id)
  let isNew = false
  for (const [position, digest] of handover.digests) {
    const takers = state.strays.get(position)
    if (takers === undefined || state.items.get(position)?.digest !== digest) continue
    // Ignore a duplicate acknowledgement.
    if (takers.has(by)) continue
    takers.add(by)
    isNew = true
    state.tally.handedOver++
    if (dht.rules.mayDrop(dht, position)) drop(dht, position)
  }
  const patience = state.takers.get(by)
  if (!isNew || patience === undefined) return
  isAnswered(patience, ctx.now, dht.options.choresEveryMs, dht.options.requestTimeoutMs)
  handOver(dht, true)
}

/** A stray copy can go once the ring has settled, so no read needs it, and all replicas have its current version. */
export function mayDrop(dht: Dht, position: Position): boolean {
  const { state } = dht
  if (!isEveryoneAt(state)) return false
  const takers = state.strays.get(position)
  const homes = homesFor(dht, position)
  return homes.length > 0 && homes.every((id) => takers?.has(id) === true)
}
