import type { RaftBug } from './bug.ts'

/** Planted bugs in membership changes. */
export const membershipBugs: readonly RaftBug[] = [
  {
    id: 'R31',
    about: 'A new leader changes the membership before it has committed an entry in its own term',
    violates: 'a leader keeps to its rules',
    rarity: 'common',
    clientRarity: 'very rare',
    rules: { mayChangeConfiguration: ({ commitIndex, configuration }) => commitIndex >= configuration.index },
  },
]
