import { always, type AlwaysProperty, type NodeView } from '../../../checks/property.ts'
import type { Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { Pair } from '../messages/messages.ts'
import type { ChordState } from '../state/state.ts'
import { NODE_ROLE, nodeState } from './node-state.ts'

/** One incarnation of a node, as it was after its last event. */
interface Holder {
  readonly incarnation: number
  readonly startedAtMs: Millis
  /** The last time at which the node was neither dropping pairs nor leaving. */
  idleAtMs: Millis
  readonly pairs: Map<string, Pair>
}

type Holders = Map<NodeId, Holder>

/**
 * A node drops a pair, or leaves, only if enough other copies exist. This holds for any ring state and identifies the
 * faulty node. Otherwise a missing copy would show only if the rest were lost before maintenance replaced it.
 */
export const droppedSafely: AlwaysProperty<Holders> = always(
  'a pair is dropped only where enough others hold it',
  (view, holders: Holders, changed) => {
    const state = nodeState(changed)
    if (state === undefined) return undefined
    const holder = holderOf(holders, changed, view.nowMs)
    for (const pair of updateHolder(holder, state)) {
      const others = view.nodes.filter(
        (node) => node.id !== changed.id && mayHold(node, pair, holders, holder.idleAtMs),
      )
      if (others.length >= state.copies) continue
      return `${changed.id} has dropped ${pair.key}, which has ${others.length} of ${state.copies} copies elsewhere`
    }
    if (state.going.size === 0 && state.phase !== 'leaving') holder.idleAtMs = view.nowMs
    return undefined
  },
  () => new Map(),
  { implementationRule: true },
)

function holderOf(holders: Holders, { id, incarnation }: NodeView, nowMs: Millis): Holder {
  const known = holders.get(id)
  if (known?.incarnation === incarnation) return known
  const holder: Holder = { incarnation, startedAtMs: nowMs, idleAtMs: nowMs, pairs: new Map() }
  holders.set(id, holder)
  return holder
}

/** Records the node's current pairs and returns those dropped since the last check. */
function updateHolder({ pairs }: Holder, state: ChordState): readonly Pair[] {
  for (const pair of state.pairs.values()) pairs.set(pair.key, pair)
  if (pairs.size === state.pairs.size) return []
  const dropped = [...pairs.values()].filter(({ key }) => !state.pairs.has(key))
  for (const { key } of dropped) pairs.delete(key)
  return dropped
}

/** A node that crashed since the handover began counts as a holder: it may have acknowledged, then lost its disk. */
function mayHold(node: NodeView, { key, version }: Pair, holders: Holders, askedFromMs: Millis): boolean {
  if (node.role !== NODE_ROLE) return false
  const state = nodeState(node)
  if (state === undefined || (state.pairs.get(key)?.version ?? 0) >= version) return true
  const holder = holders.get(node.id)
  return holder?.incarnation !== node.incarnation || holder.startedAtMs >= askedFromMs
}
