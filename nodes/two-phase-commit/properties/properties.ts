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

/** Of each transfer that clients asked for: whoever has part in it has committed it, or nobody has. */
export const atomicity: HistoryProperty = afterwards('a transfer is done everywhere or nowhere', (history, view) => {
  for (const { id, input, outcome } of history) {
    const { postings } = input as { readonly postings: readonly Posting[] }
    const states = postings.map(({ node }) => participantState(view.node(node)))
    // Who is down or in doubt may still do either.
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

/** In the calm the coordinator is up, so all who wait for a decision hear it. */
export const nobodyInDoubt: EventuallyProperty = eventually(
  'nobody stays in doubt',
  (view) => {
    // A transfer of this moment is no doubt yet: one that stays is there at every look.
    const waiting = view.nodes.find((node) => (participantState(node)?.prepared.size ?? 0) > 0)
    return waiting === undefined ? undefined : `${waiting.id} does not know what became of a transfer`
  },
  { atEnd: true },
)

/** What a sweep must have seen, or its silence means little. */
export const commitSightings: readonly SometimesProperty[] = [
  sometimes(
    'a participant is in doubt while the coordinator is down',
    (view, _memory, changed) =>
      (participantState(changed)?.prepared.size ?? 0) > 0 &&
      view.nodes.some(({ role, up }) => role === COORDINATOR_ROLE && !up),
  ),
]
