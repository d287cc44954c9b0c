import type { Bug } from '../planted-bug.ts'
import { removeJournal, type Rules, saveRanges } from './second-release.ts'

/** In order, they need a mix of versions, a rollback, a restart after a finished rollout, and a crash in a conversion. */
export const upgradeBugs: readonly Bug<Rules>[] = [
  {
    id: 'ranges-for-all',
    about: 'An upgraded server sends the new message to servers that cannot read it',
    violates: 'clients are served in the calm',
    rarity: 'rare',
    rules: { sendsRanges: () => true },
  },
  {
    id: 'converts-early',
    about: 'A server converts its disk while the rollout can still be undone',
    violates: 'a list has every added number',
    rarity: 'common',
    rules: { mayConvert: () => true },
  },
  {
    id: 'converts-nothing',
    about: 'The new file starts empty',
    violates: 'a list has every added number',
    rarity: 'common',
    rules: {
      convert: (disk) => {
        const journal = saveRanges(disk, new Set())
        removeJournal(disk)
        return journal
      },
    },
  },
  {
    id: 'removes-first',
    about: 'The old file is removed before the new one is durable',
    violates: 'a list has every added number',
    rarity: 'common',
    rules: {
      convert: (disk, numbers) => {
        removeJournal(disk)
        return saveRanges(disk, numbers)
      },
    },
  },
]
