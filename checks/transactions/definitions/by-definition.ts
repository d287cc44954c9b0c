import type { AnomalyName, Mark } from '../levels/anomalies.ts'
import { DEFINITIONS } from './definitions.ts'
import type { Definition } from './definitions.ts'
import { ISOLATION_LEVELS, ruledOutBy, withWeaker } from '../levels/levels.ts'
import type { IsolationLevel } from '../levels/levels.ts'
import type { Observed, Observer } from '../history/observed.ts'
import { hasKnownOrder, needsOnlyKnownOrder } from './known-order.ts'
import { hasOrderInTime } from './order-in-time.ts'
import type { Kind } from './order-in-time.ts'
import { searchOrders } from './version-search.ts'
import { stepsToOrder, windowsOf } from '../history/windows.ts'

export type LevelResult =
  | { readonly verdict: 'ok' }
  /** `core` computes a small set of transactions that has no valid order. */
  | { readonly verdict: 'violated'; readonly core: () => Observed }
  | Undecided

/** No violation was found, but the budget ran out. */
export interface Undecided {
  readonly verdict: 'unknown'
  /** Set if all windows have an order: the budget with which the transactions would be searched together. */
  readonly neededSteps?: number
}

/** The levels that strong snapshot isolation implies. */
const OF_SNAPSHOTS = withWeaker('strong-snapshot-isolation')
/** The step budget per transaction for finding a real-time order. */
const STEPS_IN_TIME = 200
/** The step budget for all levels other than the requested one. */
const EXTRA_STEPS = 250_000
/** The budget for minimizing a violation, as a multiple of the steps needed to find it. */
const CORE_FACTOR = 50

/** Checks an isolation level by searching for an order that satisfies its definition. */
export class DefinitionChecker {
  steps = 0
  private readonly observer: Observer
  private readonly parts: readonly (readonly number[])[]
  private readonly isCircular: boolean
  private readonly known = new Map<Definition, LevelResult>()

  /** Caches whether a real-time order of each kind was found. */
  private readonly inTime = new Map<Kind, boolean>()

  /**
   * @param parts groups of transactions that can be checked independently.
   * @param isCircular whether each part is strongly connected and the version order is known except for the last
   * writes. Levels that forbid only cycles have then been checked already.
   */
  constructor(observer: Observer, parts: readonly (readonly number[])[], isCircular: boolean) {
    this.isCircular = isCircular
    if (parts.length === 0) this.inTime.set('serial', true)
    else if (isCircular) this.inTime.set('serial', false).set('snapshot', false)
    this.observer = observer
    this.parts = parts
  }

  judge(level: IsolationLevel, budgetSteps: number): LevelResult {
    const definition = DEFINITIONS[level]
    if (definition === undefined || (this.isCircular && isOfCycles(definition))) return { verdict: 'ok' }
    const known = this.known.get(definition)
    if (known !== undefined) return known
    const isInTime = this.hasOrder('serial') || (OF_SNAPSHOTS.has(level) && this.hasOrder('snapshot'))
    const result: LevelResult = isInTime ? { verdict: 'ok' } : this.checkParts(definition, this.steps + budgetSteps)
    this.known.set(definition, result)
    return result
  }

  /** The levels that the anomalies rule out, or that a search with a small budget refutes. */
  ruledOut(found: readonly (AnomalyName | Mark)[]): ReadonlySet<IsolationLevel> {
    const stepLimit = this.steps + EXTRA_STEPS
    const violated: IsolationLevel[] = []
    const holding = new Set<IsolationLevel>()
    for (const level of [...ISOLATION_LEVELS].reverse()) {
      if (holding.has(level) || ruledOutBy(found, violated).has(level)) continue
      const { verdict } = this.judge(level, stepLimit - this.steps)
      if (verdict === 'violated') violated.push(level)
      if (verdict === 'ok') for (const weaker of withWeaker(level)) holding.add(weaker)
    }
    return ruledOutBy(found, violated)
  }

  /** Whether a real-time order of this kind is found, which satisfies the strictest level of that kind. */
  private hasOrder(kind: Kind): boolean {
    const known = this.inTime.get(kind)
    if (known !== undefined) return known
    const isFound = this.parts.every(
      (part) => hasOrderInTime(this.observer.among(part, new Set(part)), kind, STEPS_IN_TIME * part.length) === true,
    )
    this.inTime.set(kind, isFound)
    return isFound
  }

  private checkParts(definition: Definition, stepLimit: number): LevelResult {
    for (const part of this.parts) {
      const result = this.checkPart(part, definition, stepLimit)
      if (result.verdict !== 'ok') return result
    }
    return { verdict: 'ok' }
  }

  /** Windows find most violations cheaply, but only an order of the whole part proves that there is none. */
  private checkPart(part: readonly number[], definition: Definition, stepLimit: number): LevelResult {
    const all = new Set(part)
    const windows = windowsOf(part)
    if (windows.length === 1) return this.search(part, all, definition, stepLimit)
    if (needsOnlyKnownOrder(definition) && hasKnownOrder(this.observer.among(part, all))) return { verdict: 'ok' }
    for (const window of windows) {
      const result = this.search(window, all, definition, stepLimit)
      if (result.verdict !== 'ok') return result
    }
    const neededSteps = this.steps + stepsToOrder(part.length)
    return neededSteps > stepLimit ? { verdict: 'unknown', neededSteps } : this.search(part, all, definition, stepLimit)
  }

  private search(
    members: readonly number[],
    part: ReadonlySet<number>,
    definition: Definition,
    stepLimit: number,
  ): LevelResult {
    if (this.steps > stepLimit) return { verdict: 'unknown' }
    const observed = this.observer.among(members, part)
    const { verdict, steps } = searchOrders(observed, definition, stepLimit - this.steps)
    this.steps += steps
    return verdict === 'violated'
      ? { verdict, core: () => this.coreOf(observed, part, definition, steps) }
      : { verdict }
  }

  /** Minimizes a failing set of transactions by removing halves, quarters and so on. */
  private coreOf(observed: Observed, part: ReadonlySet<number>, definition: Definition, steps: number): Observed {
    let core = observed
    let stepsLeft = CORE_FACTOR * steps
    for (let length = core.members.length >> 1; length > 0 && stepsLeft > 0; length >>= 1) {
      for (let at = 0; at < core.members.length && stepsLeft > 0;) {
        const rest = this.observer.among([...core.members.slice(0, at), ...core.members.slice(at + length)], part)
        const found = searchOrders(rest, definition, stepsLeft)
        stepsLeft -= found.steps
        this.steps += found.steps
        if (found.verdict === 'violated') core = rest
        else at += length
      }
    }
    return core
  }
}

/** True if a level forbids all cycles of some kinds of dependencies, and nothing else. */
function isOfCycles({ places, misses, sees }: Definition): boolean {
  return places === 'one' && (misses === 'everybody' || sees === 'nobody')
}
