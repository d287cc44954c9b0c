import type { SearchBug } from './bug.ts'

const FINAL_SEARCHES = 'after the faults, searches are complete and correct at every level'

/** Bugs in how a node decides that its search results are complete. */
export const recoveryBugs: readonly SearchBug[] = [
  {
    id: 'always-skipped',
    about: 'A node never trusts its catch-up, so eventual searches stay incomplete',
    violates: FINAL_SEARCHES,
    rarity: 'common',
    rules: { wasSkipped: () => true },
  },
  {
    id: 'answers-before-catch-up',
    about: 'A restarted node answers searches before it has fetched the writes that it missed',
    violates: 'a restarted node catches up before it answers searches',
    rarity: 'common',
    clientRarity: 'very rare',
    rules: { isUpToDate: () => true },
  },
  {
    id: 'never-complete',
    about: 'Every search is marked incomplete',
    violates: FINAL_SEARCHES,
    rarity: 'common',
    rules: { isComplete: () => false },
  },
]
