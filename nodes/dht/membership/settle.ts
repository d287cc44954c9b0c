import { makeDurable, recordRing, recordSynced } from '../state/persistence.ts'
import { tellOfSelf } from './gossip.ts'
import type { Dht } from '../state/dht.ts'
import type { DhtState, RingInForce } from '../state/state.ts'

/**
 * True where every member has told that it has come to the view of this node, and fetched what it is to keep in it.
 * Then each copy that anyone took before is where the ring wants it, and nobody takes one by an older ring.
 */
export function isEveryoneAt({ history, identity, records, synced }: DhtState): boolean {
  const { view, members } = history
  for (const id of members.keys()) {
    const told = id === identity.id ? synced : records.get(id)?.content.synced
    if (told !== view) return false
  }
  return members.size > 0
}

/** True where no ring but the present one is in force here. */
export function isSettled({ history, inForce }: DhtState): boolean {
  return inForce.length === 1 && inForce[0]!.view === history.view
}

/** Once everyone has come to the ring, the ones before it are in force no longer. */
export function noticeSettled({ state, ctx }: Dht): void {
  if (state.standing !== 'member' || isSettled(state) || !isEveryoneAt(state)) return
  const ring = presentRing(state)
  state.inForce = [ring]
  recordRing(state, ctx.disk, 'settled', ring)
  ctx.note('ring settled', { view: ring.view.slice(0, 8) })
}

/** This node has all it is to keep in its view, and says so. From then on others may take the ring for settled. */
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
 * The ring that this node has come to is in force here. Also asked at a start: these are two records, and a crash between
 * them leaves the first alone.
 */
export function putInForce({ state, ctx }: Dht): void {
  const { inForce, synced, history } = state
  // One that has only joined knows no ring that is in force, until everyone has come to one that it is in.
  if (synced !== history.view || inForce.length === 0 || inForce.some(({ view }) => view === synced)) return
  const ring = presentRing(state)
  state.inForce = [...inForce, ring]
  recordRing(state, ctx.disk, 'in force', ring)
}

/** The ring as this node knows it now. */
export function presentRing({ history }: DhtState): RingInForce {
  return { view: history.view, members: [...history.members.values()], ring: history.ring }
}
