/** Estimates how long the routes will take that no test has reached yet. */
import type { Ledger } from '../../service-checks/in-suite/check/ledger.ts'
import { isExcluded } from '../../service-checks/in-suite/check/options.ts'
import { belongsToShard } from '../../service-checks/in-suite/check/shards.ts'
import type { TimeBudget } from '../../service-checks/in-suite/check/time-budget.ts'
import { unique } from '../../service-checks/search/data/lists.ts'

export interface TimeLeft {
  readonly routes: number
  readonly leftMs: number
}

/**
 * The routes to come are those of the previous check, or else those that the framework declares. Each is assumed to take
 * as long as the earlier ones have with their tests and pairs. Undefined if no further route is known.
 */
export function estimateTimeLeft(ledger: Ledger, budget: TimeBudget): TimeLeft | undefined {
  const { rules, declaredRoutes, kinds } = ledger
  const served = Object.keys(budget.costsMs)
  const declared = declaredRoutes.compareWith(served)?.unreached ?? []
  const expected = budget.forecastRoutes.length > 0 ? budget.forecastRoutes : declared
  const seen = Array.from(kinds.values(), ({ route }) => route)
  const { length: routes } = unique([...expected, ...seen]).filter(
    (route) => !budget.hasServed(route) && !isExcluded(rules, route) && belongsToShard([route], rules.shard),
  )
  if (served.length === 0 || routes === 0) return undefined
  const leftMs = Math.min(budget.leftMs, (budget.elapsedMs() / served.length) * routes)
  return { routes, leftMs: Math.max(0, leftMs) }
}
