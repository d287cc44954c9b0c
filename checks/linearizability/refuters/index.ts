import type { Specialist } from '../specialist.ts'
import { impossibleMember } from './one-value.ts'
import { impossibleValue } from './reachable.ts'
import { impossibleState } from './states.ts'
import { impossibleSum } from './sums.ts'

/**
 * Checks that can only refute a history, by finding a result that is impossible in any order: for example, a value that
 * was never written, or a lock released by a non-holder. A search would have to try every order to prove that.
 */
export const refuters: readonly Specialist[] = [impossibleValue, impossibleMember, impossibleSum, impossibleState]
