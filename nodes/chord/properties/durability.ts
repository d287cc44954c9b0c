import { always, type AlwaysProperty, type NodeView } from '../../../checks/property.ts'
import type { NodeId } from '../../../sim/machine/machine.ts'
import type { ChordState, Placement } from '../state/state.ts'
import { nodeState } from './node-state.ts'

interface Promises {
  /** The acknowledged versions, by node and key. */
  readonly held: Map<NodeId, Map<string, number>>
  /** Each node's pending placements after its last event. */
  readonly placements: Map<NodeId, readonly Placement[]>
  readonly incarnations: Map<NodeId, number>
}

/** An acknowledged pair survives a crash, unless the disk was damaged or the node was dropping the pair. */
export const durability: AlwaysProperty<Promises> = always(
  'a pair that was said to be held outlives a crash',
  (view, promises: Promises, changed) => {
    const state = nodeState(changed)
    if (state === undefined) return undefined
    const forgotten = hasStarted(promises, changed) ? forgottenBy(promises, changed, state) : undefined
    if (forgotten !== undefined)
      return `${changed.id} had said that it holds ${forgotten}, and has come back without it`
    const before = promises.placements.get(changed.id) ?? []
    for (const { pairs, targets, waiting } of before) {
      for (const { node } of targets) {
        const holder = waiting.has(node) ? undefined : nodeState(view.node(node)!)
        if (holder === undefined) continue
        for (const { key, version } of pairs) if (keeps(holder, key, version)) promise(promises, node, key, version)
      }
    }
    if (before.length > 0 || state.placements.size > 0)
      promises.placements.set(changed.id, [...state.placements.values()])
    release(promises, changed.id, state)
    return undefined
  },
  () => ({ held: new Map(), placements: new Map(), incarnations: new Map() }),
)

function hasStarted({ incarnations }: Promises, { id, incarnation }: NodeView): boolean {
  const hasChanged = incarnations.get(id) !== incarnation
  if (hasChanged) incarnations.set(id, incarnation)
  return hasChanged
}

function forgottenBy({ held }: Promises, { id, diskHarmed }: NodeView, { pairs }: ChordState): string | undefined {
  if (diskHarmed === true) return undefined
  for (const [key, version] of held.get(id) ?? []) if ((pairs.get(key)?.version ?? 0) < version) return key
  return undefined
}

/** Whether the node still intends to keep the pair. It may start dropping it while its reply is in flight. */
function keeps({ pairs, going, phase }: ChordState, key: string, version: number): boolean {
  return phase === 'member' && !going.has(key) && (pairs.get(key)?.version ?? 0) >= version
}

function promise({ held }: Promises, node: NodeId, key: string, version: number): void {
  const versions = held.get(node) ?? new Map<string, number>()
  held.set(node, versions.set(key, Math.max(version, versions.get(key) ?? 0)))
}

/** Exempts pairs as soon as a drop or leave starts, since a crash can interrupt the event that completes it. */
function release({ held }: Promises, node: NodeId, { going, phase }: ChordState): void {
  if (phase === 'leaving') held.delete(node)
  for (const key of going) held.get(node)?.delete(key)
}
