import { NOTHING } from '../calls/calls.ts'
import { withoutAnswer } from '../calls/entry.ts'
import type { Entry } from '../calls/entry.ts'
import { Rest } from './leave-out.ts'
import type { Budget } from './moves.ts'
import { NEVER } from '../calls/operations.ts'
import type { Operations } from '../calls/operations.ts'
import { Search } from './search.ts'
import { isSmall, SmallSearch } from './small.ts'

/** The budget of each removal attempt: a multiple of the steps needed to refute the prefix, with a minimum. */
const ATTEMPT_FACTOR = 2
const ATTEMPT_STEPS = 2000
/** Deciding what may be removed compares pairs of operations, which is much cheaper than a step. */
const PAIRS_PER_STEP = 2000

/**
 * Finds a core: a minimal subset of the history that is not linearizable. It takes the shortest failing prefix, then
 * removes operations while the rest still fails. {@link Rest} allows only removals after which a failure still implies
 * that the whole history fails. If the budget runs out, the smallest subset so far is returned.
 *
 * @param blocked the first return that no order gets past, if known.
 * @param steps the number of steps that the verdict took.
 */
export function minimalCore<Input, Output>(
  operations: Operations<Input, Output>,
  blocked: Entry<Input, Output> | undefined,
  budget: Budget,
  steps = 0,
): readonly Entry<Input, Output>[] {
  const before = budget.stepsLeft
  const prefix =
    blocked === undefined ? bisectedPrefix(operations, budget) : shortestPrefix(operations, blocked, budget)
  const searched = before - budget.stepsLeft
  return withoutNeedless(prefix, budget, searched > 0 ? searched : steps)
}

/** Minimizes a small set of operations that is already known to fail. */
export function withoutNeedless<Input, Output>(
  failing: Operations<Input, Output>,
  budget: Budget,
  steps = 0,
): readonly Entry<Input, Output>[] {
  const attempts = new Attempts(budget, Math.max(ATTEMPT_STEPS, ATTEMPT_FACTOR * steps))
  const core = leaveOut(failing, attempts)
  const forgetful = forgetAnswers(core, attempts)
  return (forgetful === core ? core : leaveOut(forgetful, attempts)).entries
}

/** Tests whether subsets of the operations fail, with the same step limit for each attempt. */
class Attempts {
  private readonly budget: Budget
  private readonly steps: number
  private readonly small = new SmallSearch()

  constructor(budget: Budget, steps: number) {
    this.budget = budget
    this.steps = steps
  }

  get isSpent(): boolean {
    return this.budget.stepsLeft <= 0
  }

  /** Charges for looking at this many pairs of operations. False if the budget does not cover it. */
  payForScans(pairs: number): boolean {
    this.budget.stepsLeft -= Math.floor(pairs / PAIRS_PER_STEP)
    return !this.isSpent
  }

  condemn(operations: Operations, some: readonly number[]): boolean {
    const attempt = { stepsLeft: Math.min(this.steps, this.budget.stepsLeft) }
    this.budget.stepsLeft -= attempt.stepsLeft
    const verdict = isSmall(operations, some)
      ? this.small.run(operations, some, attempt)
      : new Search(operations.only(some), 'with foresight').run(attempt).verdict
    this.budget.stepsLeft += attempt.stepsLeft
    return verdict === 'violated'
  }
}

/**
 * Removes chunks that grow after a success and shrink after a failure. This equals removing operations one by one,
 * earliest first, with far fewer searches. Compare A. Zeller and R. Hildebrandt, "Simplifying and isolating
 * failure-inducing input", 2002.
 */
function leaveOut<Input, Output>(failing: Operations<Input, Output>, attempts: Attempts): Operations<Input, Output> {
  if (attempts.isSpent) return failing
  const rest = new Rest(failing as Operations)
  /** 1 if the rest is linearizable without this operation, which then also holds for any smaller subset. */
  const needed = new Uint8Array(failing.count)
  let left = rest.present()
  for (let length = Infinity; left.length < length;) {
    length = left.length
    let size = Math.max(1, length >> 1)
    for (let at = 0; at < left.length && !attempts.isSpent;) {
      const candidates = candidatesOf(left, at, at + size, needed)
      if (!attempts.payForScans((candidates.length + 1) * left.length)) break
      const dropped = rest.leaveOut(candidates)
      const less = dropped.length === 0 ? left : rest.present()
      if (dropped.length > 0 && attempts.condemn(failing as Operations, less)) {
        at = keptBefore(left, at + size, rest)
        left = less
        rest.settle(less)
        size *= 2
      } else {
        rest.takeBack(dropped)
        // Operations that can only be removed together are all needed.
        if (size === 1 || dropped.length === 1) for (const index of dropped) needed[index] = 1
        if (size === 1 || dropped.length <= 1) at += size
        size = Math.max(1, size >> 1)
      }
    }
  }
  return failing.only(left)
}

function candidatesOf(left: readonly number[], from: number, to: number, needed: Uint8Array): number[] {
  const candidates: number[] = []
  for (let place = from; place < to && place < left.length; place++) {
    if (needed[left[place]!] === 0) candidates.push(left[place]!)
  }
  return candidates
}

function keptBefore(left: readonly number[], end: number, rest: Rest): number {
  let kept = 0
  for (let place = 0; place < end && place < left.length; place++) if (rest.has(left[place]!)) kept += 1
  return kept
}

/**
 * Discards the results of read-modify-write operations that the failure does not depend on. Otherwise each write would
 * be kept because the next one read it. This is sound, since a valid order stays valid with fewer known results.
 */
function forgetAnswers<Input, Output>(
  operations: Operations<Input, Output>,
  attempts: Attempts,
): Operations<Input, Output> {
  const { model } = operations.calls
  if (!model.register) return operations
  let core = operations
  const all = operations.entries.map((_, index) => index)
  for (let index = 0; index < operations.count && !attempts.isSpent; index++) {
    const { input, output } = operations.entries[index]!
    const { found, wrote } = operations.calls.factsAt(operations.callAt(index))
    if (output === undefined || found === NOTHING || wrote === NOTHING) continue
    // A compare-and-set depends on the current value even if its result is unknown.
    if (model.register(input, undefined).found !== undefined) continue
    const rest = core.forgetting(index)
    if (attempts.condemn(rest as Operations, all)) core = rest
  }
  return core
}

/** The shortest failing prefix, which ends at the blocked return or at a later one. */
function shortestPrefix<Input, Output>(
  operations: Operations<Input, Output>,
  blocked: Entry<Input, Output>,
  budget: Budget,
): Operations<Input, Output> {
  if (canDoNoMoreUnanswered(operations, blocked.returned)) return operations.upTo(blocked.returned)
  const cuts = operations.returned.filter((returned) => returned !== NEVER && returned >= blocked.returned).sort()
  for (const cut of cuts) {
    const prefix = operations.upTo(cut)
    if (new Search(prefix, 'depth first').run(budget).verdict === 'violated') return prefix
    if (budget.stepsLeft <= 0) break
  }
  return operations
}

/** Finds the shortest failing prefix by bisection, since every prefix of a linearizable history is linearizable. */
function bisectedPrefix<Input, Output>(
  operations: Operations<Input, Output>,
  budget: Budget,
): Operations<Input, Output> {
  const cuts = operations.returned.filter((returned) => returned !== NEVER).sort()
  let shortest = operations
  let [good, bad] = [-1, cuts.length]
  while (bad - good > 1 && budget.stepsLeft > 0) {
    const middle = (good + bad) >> 1
    const prefix = operations.upTo(cuts[middle]!)
    if (new Search(prefix, 'with foresight').run(budget).verdict === 'violated') {
      shortest = prefix
      bad = middle
    } else good = middle
  }
  return shortest
}

/** Whether the operations pending at this rank would have the same possible effects if their results were unknown. */
function canDoNoMoreUnanswered<Input, Output>(operations: Operations<Input, Output>, rank: number): boolean {
  const { calls, entries, invoked, returned } = operations
  for (let index = 0; index < operations.count && invoked[index]! < rank; index++) {
    if (returned[index]! <= rank || returned[index] === NEVER) continue
    const answered = calls.factsAt(operations.callAt(index))
    const open = calls.factsAt(calls.numberOf(withoutAnswer(entries[index]!)))
    if (open.readOnly) continue
    if (open.wrote === NOTHING || open.wrote !== answered.wrote) return false
    if (answered.found !== NOTHING && answered.found !== open.found) return false
    if (answered.foundNot !== NOTHING && answered.foundNot !== open.foundNot) return false
  }
  return true
}
