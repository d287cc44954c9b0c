import { entriesOf } from './calls/entry.ts'
import { counted } from '../plain.ts'
import type { Entry } from './calls/entry.ts'
import { withFailedCause } from './evidence/failed-cause.ts'
import type { History } from '../history.ts'
import type { Model } from '../model.ts'
import { asObserved } from '../observed.ts'
import type { HistoryProperty } from '../property.ts'
import { refuseAsync, assertModel } from '../model-error.ts'
import { KeyCheck } from './trial.ts'
import type { Order, Repair, Verdict, Violation } from '../verdict.ts'
import { findRepairs } from './repairs.ts'

export interface CheckOptions {
  /** The property name shown in violations. Default: `linearizable`. */
  readonly name?: string
  /** The maximum number of model steps. Minimising a violation may use the same number again. */
  readonly budgetSteps?: number
  /** Selects the operations to check by their input. Default: all. */
  readonly concerns?: (input: unknown) => boolean
  /** Set to false to omit the orders that prove an `ok` verdict. They keep the operations in memory. */
  readonly orders?: boolean
}

/** The default budget is the larger of a constant and an amount for each operation. */
const BUDGET_STEPS = 5_000_000
const STEPS_PER_OPERATION = 250
/** The maximum budget of each key's first turn, so that a hard key does not hide a violation in an easy one. */
const FIRST_SLICE_STEPS = 5000
/** The factor by which the budget grows with each round. */
const SLICE_GROWTH = 4

/**
 * Checks whether a history is linearizable with respect to a model (M. Herlihy and J. Wing, "Linearizability: a
 * correctness condition for concurrent objects", 1990). Keys are checked separately, which is equivalent by the
 * locality theorem (section 3.1).
 *
 * If a type-specific checker applies, this takes nearly linear time. Otherwise the keys are searched in turn with
 * growing budgets, until one fails. `orders` and `violations` are computed on first access, so do not modify the
 * history afterwards.
 *
 * @returns `violated` with one violation per failing key, earliest first, or `unknown` if the budget ran out before any
 * key failed.
 * @throws HistoryError if an operation has invalid times or an unsupported action.
 * @throws ModelError if the model is async.
 */
export function check<Input, Output>(
  history: History<Input, Output>,
  model: Model<any, Input, Output>,
  options: CheckOptions = {},
): Verdict {
  const { name = 'linearizable', concerns, orders = true } = options
  const concerned = concerns === undefined ? history : history.filter(({ input }) => concerns(input))
  const { budgetSteps = defaultBudgetSteps(concerned, model) } = options
  const prepared = asObserved(concerned, model)
  const entries = entriesOf(prepared.history)
  if (entries[0] !== undefined) refuseAsync(prepared.model, entries[0])
  const trials = [...byKey(entries, prepared.model)].map(([key, ofKey]) => new KeyCheck(key, ofKey, prepared.model))
  const budget = { stepsLeft: budgetSteps }
  let slice = Math.min(FIRST_SLICE_STEPS, Math.floor(budgetSteps / Math.max(1, trials.length)))
  for (let open = trials; open.length > 0; slice *= SLICE_GROWTH) {
    for (const trial of open) trial.proceed(budget, slice)
    open = open.filter(({ verdict }) => verdict === 'unknown')
    if (budget.stepsLeft <= 0 || trials.some(({ verdict }) => verdict === 'violated')) break
  }
  const steps = budgetSteps - budget.stepsLeft
  if (trials.some(({ verdict }) => verdict === 'violated')) {
    return violated(steps, () =>
      trials
        .flatMap((trial) => trial.violation(name, budgetSteps) ?? [])
        .map((violation) => withFailedCause(violation, concerned, model)),
    )
  }
  const undecided = trials.find(({ verdict }) => verdict === 'unknown')
  if (undecided) {
    const reached = undecided.reached()
    return { verdict: 'unknown', steps, reason: outOfBudget(name, reached.key, budgetSteps), reached }
  }
  return orders ? ok(steps, () => trials.flatMap((trial) => trial.order() ?? [])) : { verdict: 'ok', steps }
}

/** The state of a collection or a text grows with the history, so more steps would only fill the memory. */
function defaultBudgetSteps(history: History, { collection, text }: Model): number {
  return (collection ?? text) ? BUDGET_STEPS : Math.max(BUDGET_STEPS, STEPS_PER_OPERATION * history.length)
}

/* Evidence is computed lazily, so that callers which need only the verdict, such as shrinking, do not pay for it. */

function ok(steps: number, find: () => readonly Order[]): Verdict {
  let found: readonly Order[] | undefined
  return {
    verdict: 'ok',
    steps,
    get orders() {
      return (found ??= find())
    },
  }
}

function violated(steps: number, find: () => Violation[]): Verdict {
  let found: readonly Violation[] | undefined
  return {
    verdict: 'violated',
    steps,
    get violations() {
      return (found ??= find().sort((left, right) => left.atMs - right.atMs))
    },
  }
}

/**
 * Creates a property that checks linearizability for every key. Violations are named `linearizable(KEY)`. The default
 * budget is 5 million model steps, or more for a long history.
 */
export function linearizable(model: Model, options: CheckOptions = {}): HistoryProperty {
  assertModel(model)
  const name = options.name ?? 'linearizable'
  return {
    kind: 'history',
    name,
    prefixClosed: true,
    clientVisible: true,
    concerns: options.concerns,
    check: (history) => check(history, model, { orders: false, ...options }),
    legend: model.legend,
    findRepairs: (history, violation) => {
      const concerned = history.filter(({ input }) => options.concerns?.(input) ?? true)
      return findLinearizingRepairs(concerned, model, violation)
    },
  }
}

export function findLinearizingRepairs(history: History, model: Model, violation: Violation): readonly Repair[] {
  return findRepairs(history, model, violation, (some, metered, budgetSteps) =>
    check(some, metered, { budgetSteps, orders: false }),
  )
}

/** Groups operations by key. If any has no key, the whole history is one group. */
function byKey<Input, Output>(
  entries: readonly Entry<Input, Output>[],
  model: Model<any, Input, Output>,
): Map<string | undefined, Entry<Input, Output>[]> {
  const groups = new Map<string | undefined, Entry<Input, Output>[]>()
  for (const entry of entries) {
    const key = model.key?.(entry.input)
    if (key === undefined) return new Map([[undefined, [...entries]]])
    const group = groups.get(key)
    if (group) group.push(entry)
    else groups.set(key, [entry])
  }
  return groups
}

function outOfBudget(name: string, key: string | undefined, budgetSteps: number): string {
  return `${name}${key === undefined ? '' : `(${key})`}: undecided after ${counted(budgetSteps, 'step')}`
}
