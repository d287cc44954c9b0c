import { REFUSED } from '../calls/calls.ts'
import { callsOf } from '../calls/calls-of.ts'
import type { Specialist } from '../specialist.ts'

/** The check gives up beyond this many states, or at a non-primitive state, since the state space may be infinite. */
const MAX_STATES = 200
/** The maximum total number of model steps. */
const MAX_STEPS = 100_000

/**
 * For objects with few states, such as a lock: refutes a result that is impossible in every reachable state, even if
 * each operation may be repeated freely.
 */
export const impossibleState: Specialist = (entries, model) => {
  if (model.register ?? model.collection ?? model.text ?? model.sum) return undefined
  const calls = callsOf(model)
  const numbers = new Set<number>()
  let steps = 0
  for (const entry of entries) numbers.add(calls.numberOf(entry))
  const states = new Set([calls.initial])
  const accepted = new Set<number>()
  for (const state of states) {
    if (typeof calls.stateAt(state) === 'object' && calls.stateAt(state) !== null) return undefined
    for (const call of numbers) {
      if (++steps > MAX_STEPS || states.size > MAX_STATES) return undefined
      const after = calls.step(state, call)
      if (after === REFUSED) continue
      accepted.add(call)
      states.add(after)
    }
  }
  const misled = entries.filter((entry) => entry.returned !== Infinity && !accepted.has(calls.numberOf(entry)))
  if (misled.length === 0) return undefined
  const first = misled.reduce((left, right) => (left.returned < right.returned ? left : right))
  return { verdict: 'violated', steps, core: () => [first] }
}
