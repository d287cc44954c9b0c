import type { RegisterRules } from '../fencing.ts'
import type { LockRules } from '../ricart-agrawala.ts'

/** A real bug, as one other rule. How rare it is, is an estimate. */
export interface ExclusionBug {
  readonly id: string
  readonly about: string
  readonly violates: string
  readonly rarity: 'common' | 'rare' | 'very rare'
  readonly lock?: Partial<LockRules>
  readonly register?: Partial<RegisterRules>
}

const EXCLUSION = 'one node is inside'
const NOTHING_LOST = 'what was added stays'

export const exclusionBugs: readonly ExclusionBug[] = [
  {
    id: 'Q02',
    about: 'a node that does not answer in time counts as one that has agreed',
    violates: EXCLUSION,
    rarity: 'common',
    lock: { whenSilent: ({ awaited }) => awaited.clear() },
  },
  {
    id: 'Q03',
    about: 'the register takes a write without a look at its fencing token',
    violates: NOTHING_LOST,
    rarity: 'rare',
    register: { isOver: () => false },
  },
  {
    id: 'Q03-restart',
    about: 'the register forgets with a restart which fencing tokens it has seen',
    violates: NOTHING_LOST,
    rarity: 'very rare',
    register: { kept: ({ items }) => ({ items, fence: { number: 0, holder: '' } }) },
  },
  {
    id: 'as-published-majority',
    about: 'a node enters once a majority has agreed, though each may agree with several at once',
    violates: EXCLUSION,
    rarity: 'common',
    lock: { hasEnough: ({ awaited, others }) => awaited.size <= others.length / 2 },
  },
  {
    id: 'no-tie-break',
    about: 'two that ask with the same number each let the other go first',
    violates: EXCLUSION,
    rarity: 'common',
    lock: { isEarlier: (one, other) => one.number < other.number },
  },
  {
    id: 'forgotten-number',
    about: 'after a restart a node asks with a lower number than it has agreed to',
    violates: EXCLUSION,
    rarity: 'rare',
    lock: { reserve: () => {} },
  },
  {
    id: 'retry-storm',
    about: 'the register syncs again for each repeated request, and on a slow disk falls behind for good',
    violates: 'clients are served in the calm',
    rarity: 'common',
    register: { isRepeated: () => false },
  },
]

/** The rules that the bug changes; none without one or with one of another system. */
export function bugRules(id: string | undefined): Pick<ExclusionBug, 'lock' | 'register'> {
  return exclusionBugs.find((bug) => bug.id === id) ?? {}
}
