/**
 * Without `--thorough`, searches of two requests get no more runs than those of single routes have had so far. A route
 * can be checked only while its test runs, so pairs cannot wait for the end of the suite.
 */
import { measureFootprint, rankConflict } from '../rivals/footprint.ts'
import type { GoalRecord } from './goal-record.ts'
import { type Goal, listRoutes } from './goals.ts'

/** Pairs always get this many runs, which take a few seconds. A suite with one or two routes would otherwise get hardly any. */
const MIN_PAIR_RUNS = 100
/** About how many serial runs and twins a search needs besides its trials. */
const SET_UP_RUNS = 15

/**
 * Leaves out the runs that confirm findings. A baseline or the cache would otherwise change which pairs are searched,
 * and with that the findings.
 */
function countRuns({ best }: GoalRecord): number {
  return best?.result.trials.reduce((sum, { trials }) => sum + trials, SET_UP_RUNS) ?? 0
}

function identify(routes: readonly string[], key: string): string {
  return routes[0] === routes[1] ? key : JSON.stringify([...routes].sort())
}

export class PairBudget {
  private readonly records: ReadonlyMap<string, GoalRecord>
  private readonly refused = new Set<string>()

  constructor(records: ReadonlyMap<string, GoalRecord>) {
    this.records = records
  }

  /** A pair that was refused may have had its turn in a later test. */
  get skippedCount(): number {
    const tried = new Set(Array.from(this.records, ([key, { routes }]) => routes.length > 1 && identify(routes, key)))
    return [...this.refused].filter((pair) => !tried.has(pair)).length
  }

  admit(goal: Goal): boolean {
    const isAdmitted = this.records.get(goal.key)?.isUnfinished === true || this.canAfford(goal)
    if (!isAdmitted) this.refused.add(identify(listRoutes(goal), goal.key))
    return isAdmitted
  }

  private canAfford(goal: Goal): boolean {
    let singleRuns = 0
    let pairRuns = this.estimateRuns(listRoutes(goal))
    for (const record of this.records.values()) {
      if (record.routes.length === 1) singleRuns += countRuns(record)
      else pairRuns += record.isUnfinished ? this.estimateRuns(record.routes) : countRuns(record)
    }
    return pairRuns <= MIN_PAIR_RUNS || (pairRuns <= singleRuns && this.isPromising(goal))
  }

  /** A pair seldom needs more runs than the average of its routes, whose searches have faults too. */
  private estimateRuns(routes: readonly string[]): number {
    const singles = [...this.records.values()].filter((record) => record.routes.length === 1)
    const runsAlone = (route: string): number =>
      Math.max(SET_UP_RUNS, ...singles.filter((record) => record.routes[0] === route).map(countRuns))
    return (runsAlone(routes[0]!) + runsAlone(routes[1]!)) / 2
  }

  private isPromising(goal: Goal): boolean {
    if (goal.isBoundary === true) return true
    const [first, second] = goal.requests.map(({ original }) => original)
    const isSearchOfItself = ({ routes, best }: GoalRecord): boolean =>
      best !== undefined && routes.length > 1 && routes.every((route) => route === first!.route)
    if (first!.route === second!.route && [...this.records.values()].some(isSearchOfItself)) return false
    // A login that only appends to a log, for one, can always be put first.
    return rankConflict(measureFootprint(first!), measureFootprint(second!)) > 0
  }
}
