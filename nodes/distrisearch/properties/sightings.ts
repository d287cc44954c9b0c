import type { SometimesProperty } from '../../../checks/property.ts'
import { risingCount } from '../../rising-count.ts'
import type { SearchTally } from '../state/state.ts'
import { searchState } from './search-state.ts'

function counted(name: string, count: keyof SearchTally): SometimesProperty {
  return risingCount(name, (node) => searchState(node)?.tally[count] ?? 0)
}

/** Coverage properties. A passing sweep means little unless it reached these situations. */
export const searchSightings: readonly SometimesProperty[] = [
  counted('others answered a search for a silent member', 'stoodIn'),
  counted('a slow member was spared in a search', 'spared'),
  counted('a search was answered in part', 'inPart'),
  counted('a hit was outdated', 'outdated'),
  counted('pieces without a file were removed', 'abandoned'),
  counted('a coordinator that was replaced was refused', 'staleTokens'),
]

/** Coverage properties for checkpoints. */
export const checkpointSightings: readonly SometimesProperty[] = [
  counted('a checkpoint was taken', 'checkpoints'),
  counted('a client was answered only once everyone had recorded', 'keptBack'),
]
