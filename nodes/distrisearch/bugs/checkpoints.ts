import type { SearchBug } from './bug.ts'

/** Planted bugs in checkpoints. */
export const checkpointBugs: readonly SearchBug[] = [
  {
    id: 'as-published-checkpoint',
    about: 'A checkpoint counts as complete once a majority of the nodes has contributed',
    violates: 'a checkpoint holds the files of one moment',
    rarity: 'common',
    rules: { holdAll: (_dht, { members }, some) => some.size > members.length / 2 },
  },
]
