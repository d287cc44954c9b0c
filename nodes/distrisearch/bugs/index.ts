import { fileBugs } from '../../dht/bugs/files.ts'
import { accountBugs } from './accounts.ts'
import type { SearchBug } from './bug.ts'
import { checkpointBugs } from './checkpoints.ts'
import { type BugOption, findBug } from '../../planted-bug.ts'
import { searchNode, type SearchNodeConfiguration } from '../node.ts'
import { healingBugs } from './healing.ts'
import { recoveryBugs } from './recovery.ts'

/**
 * Flaws in DistriSearch's original design, bugs in fencing, catching up and healing, and the DHT's file bugs, whose rules
 * are applied to the storage.
 */
export const searchBugs: readonly SearchBug[] = [
  {
    id: 'as-published-clock',
    about: 'File versions are ordered by wall clocks, so clock skew lets an older version win',
    violates: 'a search finds the files as they are; no acknowledged file is lost',
    rarity: 'common',
    rules: { readsFirst: false, revisionOf: (_given, _last, ctx) => Math.max(1, Math.round(ctx.wallClock)) },
  },
  {
    id: 'as-published-content',
    about: 'An upload is acknowledged before its content is replicated',
    violates: 'a download gives the file as it is, and whole',
    rarity: 'common',
    rules: { awaitsPieces: false },
  },
  {
    id: 'as-published-events',
    about: 'The index sees direct writes but misses files that arrive through anti-entropy',
    violates: 'a search finds the files as they are; every replica finds what it holds',
    rarity: 'common',
    rules: { indexes: (type) => type !== 'storage/Handover' && type !== 'storage/Pulled' },
  },
  ...fileBugs.map((bug) => ({ ...bug, rules: {} })),
  {
    id: 'forgotten-token',
    about: 'A restarted node forgets the latest fencing token and obeys a replaced coordinator',
    violates: 'nobody heeds a coordinator that was replaced',
    rarity: 'rare',
    rules: { keepsToken: false },
  },
  {
    id: 'unfenced',
    about: 'A node does not check the fencing token of the coordinator',
    violates: 'nobody heeds a coordinator that was replaced',
    rarity: 'common',
    rules: { isStale: () => false },
  },
  ...recoveryBugs,
  ...healingBugs,
]

export function searchNodeWithBug({
  bug,
  ...configuration
}: SearchNodeConfiguration & BugOption): ReturnType<typeof searchNode> {
  return searchNode(
    configuration,
    findBug([...searchBugs, ...checkpointBugs, ...accountBugs], bug)?.rules,
    findBug(fileBugs, bug)?.rules,
  )
}
