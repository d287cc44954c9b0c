import { isSuspected } from '../../failure-detection/heartbeats.ts'
import { ownersAt, type Position, type Ring } from '../../ring/ring.ts'
import type { Dht } from '../state/dht.ts'
import { historyOf } from '../state/history.ts'
import { presentRing } from '../membership/settle.ts'
import type { DhtBug } from './bug.ts'

/** D04 forgets a silent member after this multiple of `suspectAfterMs`. */
const FORGETS_AFTER = 1.5

/** Bugs found in real Dynamo-style stores. */
export const literatureBugs: readonly DhtBug[] = [
  {
    id: 'D01',
    about: 'The ring switches as soon as a member joins, so new owners answer before they have the keys',
    violates:
      'a write is acknowledged only with a quorum in each ring in force; an answer holds every acknowledged write',
    rarity: 'common',
    rules: { ringsToAsk: (state) => [presentRing(state)] },
  },
  {
    id: 'D04',
    about: 'A silent member is dropped without a membership event and later returns through gossip',
    violates: 'a node forgets no membership event',
    rarity: 'common',
    rules: { onSilence: forgetSilent },
  },
  {
    id: 'D05',
    about: 'Membership events are applied in arrival order',
    violates: 'the same events are applied in the same order',
    rarity: 'rare',
    rules: { eventOrder: () => 0 },
  },
  {
    id: 'D06',
    about: 'Migration does not wrap around the ring, so keys after the highest token go to the wrong node',
    violates: 'a node has fetched what it says it has; no acknowledged write is lost',
    rarity: 'common',
    rules: { ownersToMoveTo: withoutWrap },
  },
  {
    id: 'D08',
    about: 'A node reuses version numbers after losing its disk or dropping a key',
    violates: 'no two writes have one dot; no acknowledged write is lost',
    rarity: 'very rare',
    rules: { actor: (_identity, ctx) => ctx.self },
  },
]

/** Removes silent members from the local history, as if they had never joined. */
function forgetSilent(dht: Dht): void {
  const { state, ctx } = dht
  const { history, heartbeats, identity } = state
  const silentMs = dht.options.suspectAfterMs * FORGETS_AFTER
  const silent = [...history.members.keys()].filter(
    (id) => id !== identity.id && heartbeats.heardMs.has(id) && isSuspected(heartbeats, id, ctx.now, silentMs),
  )
  if (silent.length === 0) return
  const kept = history.events.filter(({ member, author }) => !silent.includes(member.id) && !silent.includes(author))
  state.history = historyOf(kept, dht.rules.eventOrder, dht.rules.ringOf)
  for (const id of silent) heartbeats.heardMs.delete(id)
}

function withoutWrap(ring: Ring, position: Position, count: number): readonly string[] {
  const highest = ring.at(-1)?.position
  return ownersAt(ring, highest !== undefined && position > highest ? highest : position, count)
}
