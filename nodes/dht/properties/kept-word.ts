import { always, type AlwaysProperty } from '../../../checks/property.ts'
import { digestOf, lacksSomething } from '../state/history.ts'
import type { DhtState } from '../state/state.ts'
import { dhtState } from './dht-state.ts'

/**
 * A node honours what it has announced about the ring. Without these checks, a violation shows only if another ring
 * change comes at just the right time, and then far from the faulty node.
 */

/** A node keeps each synced ring in force, because others may already consider it settled and use no other. */
export const ringStaysInForce: AlwaysProperty = always(
  'a ring that a node has come to is in force there',
  (_view, _memory, changed) => {
    const state = dhtState(changed)
    return state !== undefined && state.synced === state.history.view && lacksRing(state)
      ? `${changed.id} says that it has come to the present ring, and would need no quorum in it after the next change`
      : undefined
  },
  undefined,
  { implementationRule: true },
)

/** A new member is exempt: it has no ring in force and coordinates no requests. */
function lacksRing({ inForce, history }: DhtState): boolean {
  return inForce.length > 0 && !inForce.some(({ view }) => view === history.view)
}

/** Anything that a node has gossiped about itself survives its crash, unless its disk was damaged. */
export const wordOutlivesCrash: AlwaysProperty<Map<string, number>> = always(
  'what a node has told others outlives its crash',
  (view, started: Map<string, number>, changed) => {
    const state = dhtState(changed)
    if (state === undefined || started.get(changed.id) === changed.incarnation) return undefined
    started.set(changed.id, changed.incarnation)
    if (changed.incarnation === 1 || changed.diskHarmed === true) return undefined
    for (const node of view.nodes) {
      const other = node.id === changed.id ? undefined : dhtState(node)
      const forgotten = other === undefined ? undefined : forgottenOf(state, other)
      if (forgotten !== undefined) return `${changed.id} has forgotten ${forgotten}, of which ${node.id} has heard`
    }
    return undefined
  },
  () => new Map(),
  { implementationRule: true },
)

function forgottenOf(state: DhtState, other: DhtState): string | undefined {
  const { identity, history, generation } = state
  if ((other.history.counts.get(identity.id) ?? 0) > (history.counts.get(identity.id) ?? 0))
    return 'a membership event of its own'
  const record = other.records.get(identity.id)
  if (record === undefined) return undefined
  if (record.generation >= generation) return 'an earlier start'
  if (record.content.synced !== other.history.view) return undefined
  const hasGoneBack = lacksSomething(history, digestOf(other.history))
  return hasGoneBack || (history.view === other.history.view && lacksRing(state))
    ? 'that it had come to a ring'
    : undefined
}
