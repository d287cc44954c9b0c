import { always, type AlwaysProperty } from '../../../checks/property.ts'
import { searchState } from './search-state.ts'

/** A node never accepts an older coordinator's token, even after a restart, unless its disk was damaged. */
export const heedsLatest: AlwaysProperty<Map<string, number>> = always(
  'nobody heeds a coordinator that was replaced',
  (_view, heeded: Map<string, number>, changed) => {
    const roster = searchState(changed)?.roster
    if (roster === undefined) return undefined
    const before = heeded.get(changed.id) ?? 0
    if (roster.heeded > before) heeded.set(changed.id, roster.heeded)
    return roster.token >= before || changed.diskHarmed === true
      ? undefined
      : `${changed.id} had heeded coordinator ${before}, and now heeds ${roster.token}`
  },
  () => new Map(),
  { nodeByNode: true },
)
