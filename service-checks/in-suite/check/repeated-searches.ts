/** Without `--thorough`, each route and each pair of routes is searched once. */
import type { ObservedRequest } from '../hub/requests.ts'
import { type Goal, listRoutes } from './goals.ts'

export class RepeatedSearches {
  /** The keys of the goals that were left out. */
  readonly skipped = new Set<string>()
  private readonly covered = new Set<string>()

  noteChecked(goal: Goal): void {
    for (const subject of listSubjects(goal)) this.covered.add(subject)
  }

  /** Returns true, and counts the goal, if earlier searches have covered all that it is about. */
  skip(goal: Goal, wasTried: boolean): boolean {
    const subjects = listSubjects(goal)
    const isCovered = subjects.length > 0 && subjects.every((subject) => this.covered.has(subject))
    // Requests of two tests have been tried on the rows of both, and the report lists them as not raced.
    const isRepeat = isCovered || (wasTried && goal.adaptRival !== undefined)
    if (isRepeat) this.skipped.add(goal.key)
    return isRepeat
  }
}

/** A limit, a refusal or a second user has no subject. Each of those is searched once anyway. */
function listSubjects(goal: Goal): readonly string[] {
  const routes = [...listRoutes(goal)].sort()
  if (goal.isGuess && goal.isPlainPair !== true) return []
  if (routes.length === 2 && routes[0] !== routes[1]) return [JSON.stringify(routes)]
  const effects = goal.requests.flatMap(({ original }) => listEffects(original))
  return effects.map((effect) => JSON.stringify([routes, effect]))
}

/** One route may have several branches or handlers, as when it inserts a cart's item, or adds to its quantity. */
function listEffects({ rows, taken }: ObservedRequest): readonly object[] {
  const calls = taken.filter(({ isCall }) => isCall).map(({ service, key }) => ({ service, key }))
  const changes = Array.from(
    Map.groupBy(rows, ({ table }) => table),
    ([table, changed]) => {
      const before = changed.find(({ identity }) => identity !== undefined)?.row
      const after = changed.find(({ identity }) => identity === undefined)?.row
      if (before === undefined || after === undefined) return [{ table, isInsert: before === undefined }]
      const columns = Object.keys(after).filter((name) => JSON.stringify(after[name]) !== JSON.stringify(before[name]))
      return columns.map((column) => ({ table, column }))
    },
  )
  return [...calls, ...changes.flat()]
}
