import type { Dht } from '../state/dht.ts'
import { findStrays } from '../state/strays.ts'
import { restartRetention } from '../state/proposals.ts'
import { historyOf, nameOf, newEvents, nextStamp } from '../state/history.ts'
import type { Member } from '../messages/member.ts'
import type { MembershipEvent, MembershipEventType } from '../messages/messages.ts'
import type { WideKeys } from '../messages/wide-keys.ts'
import { makeDurable, recordEvents, recordOut } from '../state/persistence.ts'
import type { DhtContext, DhtState, Standing } from '../state/state.ts'
import { isEviction } from './eviction.ts'

/** Returns this node's member record. */
export function selfMember(dht: Dht): Member {
  const { ctx } = dht
  const { identity } = dht.state
  return { ...identity, uri: dht.options.uri ?? ctx.self }
}

/** Returns the other members, including those that are leaving. */
export function othersOf({ history, identity }: DhtState): readonly Member[] {
  return [...history.members.values(), ...history.leavers.values()].filter(({ id }) => id !== identity.id)
}

/** Merges received membership events. Returns whether any were new. */
export function learn(dht: Dht, received: readonly MembershipEvent[]): boolean {
  const { state, ctx } = dht
  const events = newEvents(state.history, received)
  if (events.length === 0) return false
  applyEvents(dht, events)
  for (const { type, member } of events) {
    ctx.note('membership event', { type, name: nameOf(state.history, member), uri: member.uri })
  }
  return true
}

/** Creates and applies membership events authored by this node, in the given order. */
export function author(
  dht: Dht,
  what: readonly (readonly [type: MembershipEventType, member: Member, wideKeys?: WideKeys])[],
): readonly MembershipEvent[] {
  const { state, ctx } = dht
  const { clock, serial } = nextStamp(state.history, state.identity.id)
  const events = what.map(([type, member, wideKeys], place): MembershipEvent => ({
    clock: clock + place,
    author: state.identity.id,
    serial: serial + place,
    timestampMs: ctx.wallClock,
    type,
    member,
    ...(wideKeys && { wideKeys }),
  }))
  applyEvents(dht, events)
  return events
}

/**
 * Applies new events. They are synced first, so a crash cannot return the node to a view older than one it has used.
 */
function applyEvents(dht: Dht, events: readonly MembershipEvent[]): void {
  const { state, ctx } = dht
  state.history = historyOf([...state.history.events, ...events], dht.rules.eventOrder, dht.rules.ringOf)
  recordEvents(state, ctx.disk, events)
  makeDurable(dht)
  for (const { member } of events) introduce(ctx, member)
  if (events.some((event) => isEviction(state.history, event))) restartRetention(dht)
  setStanding(dht)
  findStrays(dht)
  state.sync = null
  // Handovers sent in the old view will be rejected, so do not wait for them.
  state.takers.clear()
  ctx.note('ring changed', { view: state.history.view.slice(0, 8), members: state.history.members.size })
}

/** Updates this node's membership status from the history. */
export function setStanding({ state, ctx }: Dht): void {
  const before = state.standing
  state.standing = standingIn(state)
  if (state.standing === before) return
  if (state.standing === 'removed' && state.inForce.length > 0) {
    state.inForce = []
    recordOut(state, ctx.disk)
  }
  if (state.standing !== 'idle') ctx.note(`is ${state.standing}`)
}

function standingIn({ history, identity, standing }: DhtState): Standing {
  if (history.members.has(identity.id)) return 'member'
  if (history.leavers.has(identity.id)) return 'leaving'
  // A rejoining node is still listed as gone.
  if (standing === 'joining') return 'joining'
  return history.gone.has(identity.id) ? 'removed' : 'idle'
}

/** Registers the addresses of all members in the journal. A removed one may return to hand over its data. */
export function introduceOthers({ state, ctx, rules }: Dht): void {
  const members = rules.introducesRemoved ? state.history.events.map(({ member }) => member) : othersOf(state)
  for (const member of members) introduce(ctx, member)
}

function introduce(ctx: DhtContext, { uri }: Member): void {
  if (uri !== ctx.self) ctx.introduce(uri)
}

/**
 * Returns other member ids at this URL. After a disk loss, a node's old identity stays in the ring but never replies.
 */
export function ghostsOf({ history, identity }: DhtState, uri: string): readonly string[] {
  const all = [...history.members.values(), ...history.leavers.values()]
  return all.filter((other) => other.uri === uri && other.id !== identity.id).map(({ id }) => id)
}
