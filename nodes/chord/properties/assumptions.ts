import type { ClusterView, Gate, NodeView } from '../../../checks/property.ts'
import type { NodeId } from '../../../sim/machine/machine.ts'
import { isMember, seeksPlace } from '../state/neighbours.ts'
import { NODE_ROLE, nodeState } from './node-state.ts'
import { flawOf, inRingOrder, type Member } from './ring-view.ts'

/** What of a node the ring consists of, as it was last seen. */
interface Seen extends Member {
  readonly incarnation: number
  readonly dropped: number
}

/** A request whose answer may become a node's list of successors. */
interface Question {
  readonly node: NodeId
  readonly request: number
}

/** Plain memory of a gate. */
export interface Assumptions {
  /** Members by name. */
  readonly members: Map<NodeId, Seen>
  hold: boolean
  /** Those that have been members ever since the ring was last ideal. */
  readonly base: Set<NodeId>
  /** Members that failed or left since then. */
  failures: number
  redundancy: number
  /** While the ring is ideal: what was asked before it became so, and is still under way. */
  earlier: readonly Question[] | undefined
}

/**
 * Opens where the ring changed while it is under the assumptions of Zave's proof (2017, section 2): who is taken for
 * dead is no member, so that nobody begins a second ring; and since the ring was last ideal, so few members have failed or left that each list of successors
 * has a live one left, and more have stayed than a list is long. Once they are broken nothing is claimed until the ring
 * is ideal again, which a later property sees to.
 *
 * In the proof a node reads another's list in one step. Here an answer on its way may tell of the ring as it was, so
 * a ring counts as ideal only once all that was asked before is answered or given up.
 */
export const underAssumptions: Gate<Assumptions> = {
  memory: () => ({ members: new Map(), hold: false, base: new Set(), failures: 0, redundancy: 1, earlier: undefined }),
  opens: (memory, changed, view) => {
    if (changed.role !== NODE_ROLE) return false
    // A crash is no event of the node that crashed, so all are looked at.
    let anyChanged = false
    for (const node of view.nodes) if (node.role === NODE_ROLE && update(memory, node)) anyChanged = true
    if (anyChanged) memory.earlier = isIdeal(memory) ? (memory.earlier ?? questionsIn(view)) : undefined
    else if (memory.earlier === undefined || memory.earlier.length === 0) return false
    memory.earlier = memory.earlier?.filter(({ node, request }) => nodeState(view.node(node)!)?.pending.has(request))
    if (memory.earlier?.length === 0) {
      memory.hold = true
      memory.failures = 0
      for (const node of memory.members.keys()) memory.base.add(node)
    } else if (memory.failures >= memory.redundancy || memory.base.size <= memory.redundancy) memory.hold = false
    return anyChanged && memory.hold
  },
}

function isIdeal({ members, redundancy }: Assumptions): boolean {
  return members.size > Math.max(1, redundancy) && flawOf(inRingOrder([...members.values()]), redundancy) === undefined
}

function questionsIn(view: ClusterView): readonly Question[] {
  return view.nodes.flatMap((node) => {
    const state = nodeState(node)
    if (state === undefined) return []
    return [...state.pending]
      .filter(([, { purpose }]) => seeksPlace(state) || purpose.type === 'stabilize' || purpose.type === 'adopt')
      .map(([request]) => ({ node: node.id, request }))
  })
}

/** Takes over what changed of a node; false where nothing did. */
function update(memory: Assumptions, node: NodeView): boolean {
  const state = nodeState(node)
  const before = memory.members.get(node.id)
  if (before !== undefined && (before.incarnation !== node.incarnation || state === undefined || !isMember(state))) {
    memory.members.delete(node.id)
    memory.base.delete(node.id)
    memory.failures++
    update(memory, node)
    return true
  }
  if (state === undefined || !isMember(state)) return false
  const { self, predecessor, successors, counts, redundancy, lastDropped } = state
  const { dropped } = counts
  if (before?.successors === successors && before.predecessor === predecessor && before.dropped === dropped)
    return false
  const mistaken = dropped > (before?.dropped ?? 0) && memory.members.has(lastDropped!)
  if (mistaken || (before === undefined && successors.length === 0)) memory.hold = false
  memory.redundancy = redundancy
  memory.members.set(node.id, { self, predecessor, successors, incarnation: node.incarnation, dropped })
  return true
}
