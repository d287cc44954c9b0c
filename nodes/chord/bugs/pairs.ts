import type { ChordBug } from './bug.ts'

/** Planted bugs in the storage and replication of key-value pairs. */
export const pairBugs: readonly ChordBug[] = [
  {
    id: 'CH08',
    about: 'A key is stored only on its owner and is lost with that node (original protocol)',
    violates: 'acknowledged pairs lie where they belong',
    rarity: 'common',
    rules: { holders: (following) => following.slice(0, 1) },
  },
  {
    id: 'CH09',
    about: 'A node acknowledges keys before they are synced to disk',
    violates: 'a pair that was said to be held outlives a crash',
    rarity: 'rare',
    rules: { makeDurable: () => undefined },
  },
  {
    id: 'CH10',
    about: 'A node leaves without handing over its keys',
    violates: 'a pair is dropped only where enough others hold it',
    rarity: 'rare',
    rules: { mayGo: () => true },
  },
  {
    id: 'CH11',
    about: 'A node drops keys as soon as it has offered them, before their owners have stored them',
    violates: 'a pair is dropped only where enough others hold it',
    rarity: 'rare',
    rules: {
      isPlaced: (_state, { purpose, waiting }) => {
        return waiting.size === 0 || (purpose.type === 'maintain' && !purpose.keep)
      },
    },
  },
  {
    id: 'CH12',
    about: 'A copy that is about to be dropped still counts as a replica, so two nodes can both drop it',
    violates: 'a pair is dropped only where enough others hold it',
    rarity: 'very rare',
    rules: { countsWhileGoing: () => true },
  },
  {
    id: 'CH13',
    about: 'The version that arrives last wins, even if it is older',
    violates: 'acknowledged pairs lie where they belong',
    rarity: 'common',
    rules: { isNewer: (version, held) => version !== held?.version },
  },
]
