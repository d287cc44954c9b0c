import {
  afterwards,
  eventually,
  type EventuallyProperty,
  type HistoryProperty,
  type NodeView,
  sometimes,
  type SometimesProperty,
} from '../../../checks/property.ts'
import type { Posting } from '../messages.ts'
import type { ParticipantState } from '../rules.ts'

export const COORDINATOR_ROLE = 'coordinator'

function participantState(node: NodeView | undefined): ParticipantState | undefined {
  return node?.role === 'server' ? (node.state as ParticipantState | undefined) : undefined
}

/** Each transfer is committed by all its participants or by none, consistent with the client's result. */
export const atomicity: HistoryProperty = afterwards('a transfer is done everywhere or nowhere', (history, view) => {
  for (const { id, input, outcome } of history) {
    const { postings } = input as { readonly postings: readonly Posting[] }
    const states = postings.map(({ node }) => participantState(view.node(node)))
    // The outcome is still open if a participant is down or in doubt.
    if (states.some((state) => state === undefined || state.prepared.has(id))) continue
    const done = states.filter((state) => state!.committed.has(id)).length
    const nodes = postings.map(({ node }) => node).join(' and ')
    if (done > 0 && done < states.length)
      return { summary: `of ${nodes}, only ${done} committed transfer ${id}`, operations: [id] }
    if (done === 0 && outcome === 'ok')
      return { summary: `transfer ${id} was acknowledged, and neither of ${nodes} has it`, operations: [id] }
    if (done > 0 && outcome === 'fail')
      return { summary: `transfer ${id} was refused, and ${nodes} have it`, operations: [id] }
  }
  return undefined
})

/** After the faults end, the coordinator is up, so every prepared transaction is resolved. */
export const nobodyInDoubt: EventuallyProperty = eventually('nobody stays in doubt', (view) => {
  // This also matches transfers in normal progress, but only a stuck one matches at every check.
  const waiting = view.nodes.find((node) => (participantState(node)?.prepared.size ?? 0) > 0)
  return waiting === undefined ? undefined : `${waiting.id} does not know what became of a transfer`
})

/** Coverage properties. A passing sweep means little unless it reached these situations. */
export const commitSightings: readonly SometimesProperty[] = [
  sometimes(
    'a participant is in doubt while the coordinator is down',
    (view, _memory, changed) =>
      (participantState(changed)?.prepared.size ?? 0) > 0 &&
      view.nodes.some(({ role, up }) => role === COORDINATOR_ROLE && !up),
  ),
]
