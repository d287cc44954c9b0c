import type { SnapshotRules } from '../rules.ts'
import { type Bug, withBugOption } from '../../planted-bug.ts'
import { holder } from '../holder.ts'

export type SnapshotBug = Bug<SnapshotRules>

const CONSISTENCY = 'a snapshot holds every item once'

/** This bug is in the protocol's transport for markers, not in the nodes. */
export const UNORDERED_MARKERS = 'Q14'

export const snapshotBugs: readonly SnapshotBug[] = [
  {
    id: UNORDERED_MARKERS,
    about: 'Markers are sent as datagrams, so they can be reordered with items',
    violates: CONSISTENCY,
    rarity: 'common',
    rules: {},
  },
  {
    id: 'as-published-snapshot',
    about: 'A snapshot counts as complete once a majority of nodes has reported',
    violates: CONSISTENCY,
    rarity: 'common',
    rules: { isWhole: (awaited, members) => awaited < members / 2 },
  },
  {
    id: 'channels-left-out',
    about: 'A snapshot records the state of the nodes but omits messages in flight',
    violates: CONSISTENCY,
    rarity: 'common',
    rules: { contents: ({ held }) => held },
  },
]

export const holderWithBug = withBugOption(holder, snapshotBugs)
