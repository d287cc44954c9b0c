import { NEVER } from '../calls/operations.ts'
import type { SumView } from '../../model.ts'
import type { Problem } from './problem.ts'

/**
 * Bounds on the total of the crashed additions that have taken effect, by the first return that is not linearized.
 * Pending additions can hide a wrong total for a long time, and these bounds reveal it at once.
 */
export interface CrashedTotal {
  /** The highest total that leaves no later result too low. */
  readonly max: Float64Array
  /** The total below which a later result needs another of the crashed additions that have already been invoked. */
  readonly wanted: Float64Array
}

/** @param views of a counter that never falls, by operation index. */
export function boundCrashedTotal(problem: Problem, views: readonly SumView[]): CrashedTotal {
  const { operations, required, returned } = problem
  const initial = operations.calls.model.init() as number
  const max = new Float64Array(required + 1).fill(Infinity)
  const wanted = new Float64Array(required + 1).fill(-Infinity)
  const crashedBy = new Float64Array(required)
  const sums = { begun: initial, done: initial, crashed: 0 }
  let arrived = 0
  for (let first = 0; first < required; first++) {
    for (; arrived < operations.count && operations.invoked[arrived]! < returned[first]!; arrived++) {
      const { added, found } = views[arrived]!
      sums.begun += added
      if (operations.returned[arrived] === NEVER) sums.crashed += added
      else if (typeof found === 'number' && first > 0)
        max[first - 1] = Math.min(max[first - 1]!, found - added - sums.done)
    }
    const { added, found } = views[problem.indexAt(first)]!
    sums.done += added
    crashedBy[first] = sums.crashed
    if (typeof found === 'number') wanted[first] = found - sums.begun
  }
  let shortfall = -Infinity
  for (let first = required - 1; first >= 0; first--) {
    max[first] = Math.min(max[first]!, max[first + 1]!)
    shortfall = Math.max(shortfall, wanted[first]!)
    wanted[first] = shortfall + crashedBy[first]!
  }
  return { max, wanted }
}
