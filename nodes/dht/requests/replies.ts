/** Whom an operation asks for a key's versions, and when the replies include every acknowledged write. */
import { isDoubtful } from '../membership/doubt.ts'
import type { Member } from '../messages/member.ts'
import type { Dht } from '../state/dht.ts'
import { endOperation } from '../state/patience.ts'
import type { Preparation, ReadOperation } from '../state/state.ts'
import { everyHome, everyoneListed, mayBeFallback, seesEverything } from './quorum.ts'

type Query = ReadOperation | Preparation

/** Returns the members that have yet to reply: the replicas, plus the fallbacks if a replica is suspected or late. */
export function silentTargets(dht: Dht, query: Query): readonly Member[] {
  const { gone } = dht.state.history
  return targetsOf(dht, query).filter(({ id }) => !query.found.has(id) && !gone.has(id))
}

function targetsOf(dht: Dht, { homes, found, beganMs }: Query): readonly Member[] {
  const { state, ctx } = dht
  const replicas = everyHome(homes)
  if (!mayBeFallback(state.quorums)) return replicas
  const isLate = ctx.now - beganMs >= dht.options.retryMs
  const isOneMissing = replicas.some((home) => !found.has(home.id) && (isLate || isDoubtful(dht, home)))
  return isOneMissing ? everyoneListed(homes) : replicas
}

/** Whether an unsuspected member has yet to reply. */
export function awaitsAnyone(dht: Dht, query: Query): boolean {
  return silentTargets(dht, query).some((member) => !isDoubtful(dht, member))
}

/**
 * A fallback or a previous owner deletes its copy once every primary has it. If it answers after that, and the primaries
 * answered before, no answer contains the write. True if the replies look complete only because of such a member.
 */
export function mayBeOvertaken({ state, rules }: Dht, { homes, found, answeredEarlier }: Query): boolean {
  if (!rules.confirmsReads) return false
  const primaries = homes.at(-1)!.members
  const isReliable = (id: string): boolean =>
    id === state.identity.id || answeredEarlier?.has(id) === true || primaries.some((member) => member.id === id)
  return (
    !seesEverything(state.quorums, homes, { has: (id) => found.has(id) && isReliable(id) }) &&
    seesEverything(state.quorums, homes, found)
  )
}

/** Replaces a query by one that asks the primaries again. Its new id makes late replies to the first round miss it. */
export function nextRound<Kind extends Query>(dht: Dht, query: Kind): Kind {
  const { state, ctx, options } = dht
  endOperation(dht, query)
  for (const { id } of query.homes.at(-1)!.members) query.found.delete(id)
  const answeredEarlier = new Set(query.found.keys())
  const again: Kind = { ...query, id: state.nextId++, beganMs: ctx.now, waitMs: options.retryMs, answeredEarlier }
  state.operations.set(again.id, again)
  return again
}
