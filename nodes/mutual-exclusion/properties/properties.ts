import {
  afterwards,
  always,
  type AlwaysProperty,
  type ClusterView,
  type HistoryProperty,
  type NodeView,
  sometimes,
  type SometimesProperty,
} from '../../../checks/property.ts'
import { clientsServedIn, type ServiceInTheCalm } from '../../clients-served.ts'
import type { EventuallyProperty } from '../../../checks/property.ts'
import type { ParticipantState } from '../participant.ts'
import type { RegisterState } from '../fencing.ts'

export const REGISTER_ROLE = 'register'

function participantState(node: NodeView): ParticipantState | undefined {
  return node.role === 'server' ? (node.state as ParticipantState | undefined) : undefined
}

function inside(view: ClusterView): readonly string[] {
  return view.nodes.filter((node) => participantState(node)?.lock.isInside === true).map(({ id }) => id)
}

/** At most one live node is in the critical section. */
export const oneInside: AlwaysProperty = always('one node is inside', (view, _memory, changed) => {
  if (participantState(changed)?.lock.isInside !== true) return undefined
  const holders = inside(view)
  return holders.length > 1 ? `${holders.join(' and ')} are inside at once` : undefined
})

/** Every acknowledged number is in the register exactly once, so no update was lost. */
export const nothingLost: HistoryProperty = afterwards('what was added stays', (history, view) => {
  const register = view.nodes.find(({ role }) => role === REGISTER_ROLE)?.state as RegisterState | undefined
  if (register === undefined) return undefined
  const items = new Set(register.items)
  const missing = history.filter(({ outcome, id }) => outcome === 'ok' && !items.has(id))
  if (missing.length > 0) {
    const summary = `${missing.length} of the numbers that were added are not in the register`
    return { summary, operations: missing.map(({ id }) => id) }
  }
  return items.size === register.items.length ? undefined : { summary: 'the register holds a number twice' }
})

/** Clients are served after the faults end. The lock needs all nodes, so it can block until then. */
export function clientsServed(calm: Pick<ServiceInTheCalm, 'calmAtMs' | 'settlesWithinMs'>): EventuallyProperty {
  return clientsServedIn({ ...calm, answersWithinMs: 2_000, isAsked: () => true, word: 'requests' })
}

/** Coverage properties. A passing sweep means little unless it reached these situations. */
export const exclusionSightings: readonly SometimesProperty[] = [
  sometimes('a node waits until another leaves', (_view, _memory, changed) => {
    const lock = participantState(changed)?.lock
    return lock !== undefined && lock.isInside && lock.deferred.size > 0
  }),
  sometimes('two nodes ask with the same number', (view, _memory, changed) => {
    const own = participantState(changed)?.lock.own ?? 0
    return own > 0 && view.nodes.some((node) => node !== changed && participantState(node)?.lock.own === own)
  }),
]
