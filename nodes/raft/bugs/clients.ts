import type { RaftBug } from './bug.ts'

/** Planted bugs in client replies, reads and command deduplication. */
export const clientBugs: readonly RaftBug[] = [
  {
    id: 'R19',
    about: 'Commands are deduplicated when they are proposed, but not when they are applied',
    violates: 'linearizability',
    rarity: 'common',
    rules: { isRepeat: () => false },
  },
  {
    id: 'R20',
    about: "A client gets the result of whichever entry is applied at its index, even another client's",
    violates: 'linearizability',
    rarity: 'rare',
    rules: { isAnswerFor: () => true },
  },
  {
    id: 'R21',
    about: 'A new leader serves reads before it has committed an entry in its own term',
    violates: 'linearizability',
    rarity: 'rare',
    rules: { readIndex: (state) => state.commitIndex },
  },
  {
    id: 'R23',
    about: 'The leader serves reads without confirming that it is still the leader',
    violates: 'linearizability',
    rarity: 'common',
    rules: { readRound: () => 0 },
  },
]
