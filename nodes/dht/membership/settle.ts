import { makeDurable, recordRing, recordSynced } from '../state/persistence.ts'
import { tellOfSelf } from './gossip.ts'
import type { Dht } from '../state/dht.ts'
import type { DhtState, RingInForce } from '../state/state.ts'

/**
 * Whether every member has reported that it is synced to this node's view. All earlier writes are then on their new
 * replicas, and no member accepts writes for an older ring.
 */
export function isEveryoneAt({ history, identity, records, synced }: DhtState): boolean {
  const { view, members } = history
  for (const id of members.keys()) {
    const reported = id === identity.id ? synced : records.get(id)?.content.synced
    if (reported !== view) return false
  }
  return members.size > 0
}

/** Whether the current ring is the only one that needs a quorum. */
export function isSettled({ history, inForce }: DhtState): boolean {
  return inForce.length === 1 && inForce[0]!.view === history.view
}

/** Retires the older rings once every member has synced to the current one. */
export function noticeSettled({ state, ctx }: Dht): void {
  if (state.standing !== 'member' || isSettled(state) || !isEveryoneAt(state)) return
  const ring = presentRing(state)
  state.inForce = [ring]
  recordRing(state, ctx.disk, 'settled', ring)
  ctx.note('ring settled', { view: ring.view.slice(0, 8) })
}

/** Records and announces that this node has fetched all its keys for the current view, so the ring can settle. */
export function reportSynced(dht: Dht): void {
  const { state, ctx } = dht
  const { view } = state.history
  state.synced = view
  recordSynced(state, ctx.disk)
  putInForce(dht)
  makeDurable(dht)
  ctx.note('has fetched what it keeps', { view: view.slice(0, 8) })
  tellOfSelf(state)
  noticeSettled(dht)
}

/**
 * Adds the synced ring to `inForce`. Also called at startup, because a crash can persist the `synced` record without
 * the `in force` record.
 */
export function putInForce({ state, ctx }: Dht): void {
  const { inForce, synced, history } = state
  // A new member has no ring in force until a ring that includes it has settled.
  if (synced !== history.view || inForce.length === 0 || inForce.some(({ view }) => view === synced)) return
  const ring = presentRing(state)
  state.inForce = [...inForce, ring]
  recordRing(state, ctx.disk, 'in force', ring)
}

/** Returns the ring for the current view. */
export function presentRing({ history }: DhtState): RingInForce {
  const { view, members, ring, wideKeys } = history
  return { view, members: [...members.values()], ring, ...(wideKeys && { wideKeys }) }
}
