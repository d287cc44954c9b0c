import {
  type HistoryProperty,
  inHistory,
  type NodeView,
  sometimes,
  type SometimesProperty,
} from '../../../checks/property.ts'
import type { HolderState } from '../holder.ts'

function holderState(node: NodeView): HolderState | undefined {
  return node.role === 'server' ? (node.state as HolderState | undefined) : undefined
}

/** Items are never created or destroyed, so a consistent snapshot contains each exactly once. */
export function consistentSnapshots(itemCount: number): HistoryProperty {
  return inHistory('a snapshot holds every item once', (history) => {
    for (const { id, outcome, output } of history) {
      if (outcome !== 'ok') continue
      const items = output as readonly number[]
      const missing = itemCount - new Set(items).size
      const twice = items.length - new Set(items).size
      if (missing > 0 || twice > 0)
        return { summary: `snapshot ${id} lacks ${missing} items and has ${twice} twice`, operations: [id] }
    }
    return undefined
  })
}

/** Coverage properties. A passing sweep means little unless it reached these situations. */
export const snapshotSightings: readonly SometimesProperty[] = [
  sometimes('an item was on its way when a snapshot was taken', (_view, _memory, changed) =>
    [...(holderState(changed)?.recordings.values() ?? [])].some(({ onTheWay }) => onTheWay.length > 0),
  ),
  sometimes(
    'two snapshots were taken at once',
    (_view, _memory, changed) => (holderState(changed)?.recordings.size ?? 0) > 1,
  ),
]
