import type { Specialist } from '../specialist.ts'
import { impossibleRegister } from './one-register.ts'
import { impossibleMember } from './one-value.ts'
import { overwrittenValue } from './overwritten.ts'
import { impossibleValue } from './reachable.ts'
import { impossibleState } from './states.ts'
import { sumOutOfBounds } from './sum-bounds.ts'
import { impossibleSum } from './sums.ts'
import { twoHolders } from './two-holders.ts'

/**
 * Checks that can only refute a history, by finding a result that is impossible in any order: for example, a value that
 * was never written, or a lock released by a non-holder. A search would have to try every order to prove that.
 */
export const refuters: readonly Specialist[] = [
  impossibleValue,
  overwrittenValue,
  impossibleMember,
  impossibleRegister,
  impossibleSum,
  sumOutOfBounds,
  twoHolders,
  impossibleState,
]
