import { withoutLuck } from '../../sim/network/network-options.ts'
import type { RunPlan } from '../result.ts'
import { isCrash } from './claims.ts'
import { minimize } from './minimize.ts'
import { namedOperations } from './moves.ts'
import { toMicros } from './retime.ts'
import type { Smallest } from './smallest.ts'

// Targeted shrinking steps for Node.js programs, whose replays are too expensive for a long random search.

const BRIEF_OUTAGE_MS = 5
const RECENT_OPERATIONS = 3
const MAX_TRADED_OPERATIONS = 5

/** Restarts dominate the cost of a replay, so faults are minimised before operations. */
export function dropFaultsFirst(smallest: Smallest, maxCost: number): void {
  smallest.acceptSimpler(withActualTimes(smallest))
  smallest.accept(withRecentOperations(smallest))
  smallest.accept({ ...smallest.plan, network: withoutLuck(smallest.plan.network) })
  smallest.acceptSimpler(withBriefOutages(smallest.plan))
  const untilCost = smallest.cost + maxCost
  minimize(smallest.plan.faults, (faults) => smallest.cost < untilCost && smallest.accept({ ...smallest.plan, faults }))
}

/**
 * Schedules each request at the time when it actually started, so that faults which only delayed it can be removed.
 * Requests that start after the violation are dropped.
 */
function withActualTimes({ plan, result }: Smallest): RunPlan {
  const invokedMs = new Map(result.history.map(({ id, invokedAtMs }) => [id, invokedAtMs]))
  const operations = plan.operations.flatMap((operation) => {
    const atMs = invokedMs.get(operation.id)
    if (atMs === undefined || atMs > result.violations[0]!.atMs) return []
    return [operation.idleMs === undefined ? { ...operation, atMs: toMicros(atMs) } : operation]
  })
  return { ...plan, operations }
}

function withRecentOperations({ plan, result }: Smallest): RunPlan {
  const named = namedOperations(result)
  const recent = new Set(result.history.slice(-RECENT_OPERATIONS).map(({ id }) => id))
  return { ...plan, operations: plan.operations.filter(({ id }) => named.has(id) || recent.has(id)) }
}

/** Shortens outages. After a long one, a second crash can seem necessary only because it brings the restart forward. */
function withBriefOutages(plan: RunPlan): RunPlan {
  const faults = plan.faults.map((fault) =>
    isCrash(fault) && (fault.restartAfterMs ?? 0) > BRIEF_OUTAGE_MS
      ? { ...fault, restartAfterMs: BRIEF_OUTAGE_MS }
      : fault,
  )
  return { ...plan, faults }
}

/**
 * Some faults only help the last request to see the damage, for example by closing a dead connection. One more request
 * of the original workload does that too, and is easier to understand.
 */
export function tradeFaults(smallest: Smallest, original: RunPlan, reseed: (plan: RunPlan) => RunPlan): void {
  const { faults: candidates, operations: kept } = smallest.plan
  const later = original.operations.filter(({ id }) => kept.every((operation) => operation.id < id))
  for (const operation of later.slice(0, MAX_TRADED_OPERATIONS))
    for (const fault of candidates) {
      const { plan, result } = smallest
      if (plan.faults.length < 2 || !plan.faults.includes(fault)) continue
      const faults = plan.faults.filter((other) => other !== fault)
      // A run of async nodes can fail long after its planned end.
      const atMs = Math.ceil(Math.min(result.violations[0]!.atMs, plan.settings.durationMs))
      const operations = [...plan.operations, { ...operation, atMs }]
      if (smallest.accept(reseed({ ...plan, faults, operations, endMs: plan.settings.durationMs }))) break
    }
}
