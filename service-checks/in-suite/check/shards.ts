/** Divides the routes among CI jobs. Each job runs the whole suite, and checks only its own routes. */
import { createHash } from 'node:crypto'
import type { RouteCoverage, RouteGap } from '../../results/check-result.ts'
import { distinct } from '../../search/data/lists.ts'
import type { CheckSummary } from './merge-attempts.ts'
import type { Shard } from './options.ts'

/**
 * Whether a shard checks the goal with these routes. Their names decide, because the jobs may meet the routes in
 * different orders. A pair goes with one of its routes.
 */
export function belongsToShard(routes: readonly string[], shard: Shard | undefined): boolean {
  if (shard === undefined) return true
  const hashes = routes.map((route) => createHash('sha256').update(route).digest().readUInt32BE())
  return Math.min(...hashes) % shard.of === shard.index - 1
}

export function joinSummaries(summaries: readonly CheckSummary[]): CheckSummary {
  const routes = summaries.flatMap((summary) => summary.routes)
  const byName = Map.groupBy(routes, ({ name }) => name)
  return {
    attempts: summaries.flatMap(({ attempts }) => attempts),
    unracedPairs: distinct(summaries.flatMap(({ unracedPairs }) => unracedPairs)),
    routes: [...byName.keys()].sort().map((name) => joinRoute(byName.get(name)!)),
  }
}

function joinRoute(views: CheckSummary['routes']): RouteCoverage {
  const { name, isExcluded = false } = views[0]!
  const gaps: RouteGap[] = views.flatMap((view) => view.gaps)
  const owner = views.find(({ isInOtherShard }) => isInOtherShard !== true)
  // The tests of the job that owns this route have not sent it.
  if (owner === undefined) gaps.push({ reason: 'not finished' })
  return { name, gaps, isExcluded, ...(owner?.isReused === true && { isReused: true }) }
}
