import { type NodeView, sometimes, type SometimesProperty } from '../checks/property.ts'

/** A coverage property that is hit whenever a node's counter increases. Zero is common, so it is not stored. */
export function risingCount(name: string, countOf: (node: NodeView) => number): SometimesProperty<Map<string, number>> {
  return sometimes(
    name,
    (_view, counts: Map<string, number>, changed) => {
      const count = countOf(changed)
      if (count === 0) {
        if (counts.size > 0) counts.delete(changed.id)
        return false
      }
      const before = counts.get(changed.id) ?? 0
      if (count !== before) counts.set(changed.id, count)
      return count > before
    },
    () => new Map(),
  )
}
