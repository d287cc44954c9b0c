/** When the ring may forget that a value was replaced. No copy of that value may be stored or in flight any more. */
import type { Millis } from '../../../sim/machine/machine.ts'
import { isDoubtful } from '../membership/doubt.ts'
import { isEveryoneAt, isSettled } from '../membership/settle.ts'
import type { Member } from '../messages/member.ts'
import type { Dht } from '../state/dht.ts'
import type { Proposal } from '../state/state.ts'

/** Only the members of a settled ring are asked, so a node that is still handing over its copies must finish first. */
export function mayForget(dht: Dht): boolean {
  const { state } = dht
  if (state.standing !== 'member' || !isSettled(state) || !isEveryoneAt(state)) return false
  return state.history.leavers.values().every((leaver) => isDoubtful(dht, leaver))
}

export function isOldEnough({ state, ctx, options }: Dht, sinceMs: Millis): boolean {
  return ctx.now - Math.max(sinceMs, state.evictedMs) >= options.collectAfterMs
}

/** Agrees to a proposal. Returns the members to ask or, once all have agreed, the members to tell. */
export function nextStep(
  dht: Dht,
  { agreed }: Proposal,
): { readonly isAgreed: boolean; readonly receivers: readonly Member[] } {
  const { history, identity } = dht.state
  agreed.add(identity.id)
  const others = [...history.members.values()].filter(({ id }) => id !== identity.id)
  const missing = others.filter(({ id }) => !agreed.has(id))
  if (missing.length === 0) return { isAgreed: true, receivers: others }
  return { isAgreed: false, receivers: missing.filter((member) => !isDoubtful(dht, member)) }
}
