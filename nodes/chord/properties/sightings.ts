import { sometimes, type SometimesProperty } from '../../../checks/property.ts'
import { risingCount } from '../../rising-count.ts'
import { nodeState } from './node-state.ts'
import { underAssumptions } from './assumptions.ts'
import { membersOf, flawOf } from './ring-view.ts'
import type { ChordState, Counts } from '../state/state.ts'

/**
 * Coverage properties. A passing sweep means little unless it reached these situations. Each occurrence counts once.
 */

function counted(name: string, count: keyof Counts): SometimesProperty {
  return risingCount(name, (node) => nodeState(node)?.counts[count] ?? 0)
}

/** The invariants were checked while the ring was changing, not only while it was ideal. */
const checkedWhileChanging: SometimesProperty = {
  ...sometimes('the ring changes under the assumptions', (view) => {
    const members = membersOf(view) as readonly ChordState[]
    return members.length > 0 && flawOf(members, members[0]!.redundancy) !== undefined
  }),
  gate: underAssumptions,
}

export const chordSightings: readonly SometimesProperty[] = [
  checkedWhileChanging,
  counted('node joined', 'joined'),
  counted('node left', 'left'),
  counted('ring founded', 'founded'),
  counted('rings reunited', 'reunited'),
  counted('pairs handed over', 'handedOver'),
  counted('neighbour dropped', 'dropped'),
]
