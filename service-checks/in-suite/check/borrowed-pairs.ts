/** Bounds the races between requests of different tests, and knows which conflicting pairs were never raced. */
import type { UnracedPair } from '../../results/operation-results.ts'
import { distinct } from '../../search/data/lists.ts'
import type { GoalRecord } from './goal-record.ts'
import { type Goal, identifyPair, listRoutes } from './goals.ts'

/**
 * The most rivals that are raced with one route. Each pair costs about as much as the route's own check. The most
 * suspicious rivals come first.
 */
const MAX_RACED_RIVALS = 3
/** The most rivals that are tried for one route. A rival that does not work in a state costs only a few requests. */
const MAX_TRIED_RIVALS = 8

interface Pair {
  readonly routes: readonly string[]
  /** The key of the goal that races the same requests if one test sends both. */
  readonly keyInOneTest: string
}

export class BorrowedPairs {
  private readonly records: ReadonlyMap<string, GoalRecord>
  private readonly pairs = new Map<string, Pair>()

  constructor(records: ReadonlyMap<string, GoalRecord>) {
    this.records = records
  }

  /** Notes the conflict, and says whether the goal is needed and within the limit of its route. */
  admit(goal: Goal): boolean {
    const routes = listRoutes(goal)
    const keyInOneTest = identifyPair(...goal.requests.map(({ original }) => original))
    if (!this.pairs.has(goal.key)) this.pairs.set(goal.key, { routes, keyInOneTest })
    if (this.records.get(goal.key)?.isUnfinished === true) return true
    if (this.isRaced(keyInOneTest)) return false
    const tried = [...this.pairs.keys()].filter(
      (key) => key !== goal.key && this.records.get(key)?.routes[0] === routes[0],
    )
    const raced = tried.filter((key) => !this.records.get(key)!.isWrongGuess)
    return tried.length < MAX_TRIED_RIVALS && raced.length < MAX_RACED_RIVALS
  }

  listUnraced(): readonly UnracedPair[] {
    const unraced: UnracedPair[] = []
    for (const [key, { routes, keyInOneTest }] of this.pairs) {
      if (this.isRaced(key) || this.isRaced(keyInOneTest)) continue
      const reason = this.records.get(key)?.last === undefined ? 'limit' : 'no common state'
      unraced.push({ routes: [...routes].sort(), reason })
    }
    return distinct(unraced)
  }

  private isRaced(key: string): boolean {
    return this.records.get(key)?.best !== undefined
  }
}
