import { executeRun, worldOf } from '../../explore/run/run.ts'
import { planRun } from '../../explore/plan/plan-run.ts'
import type { RunPlan } from '../../explore/result.ts'
import { planOperations } from '../../explore/scenario/topology.ts'
import type { Figure } from '../../reports/documents/json.ts'
import { raftKv } from '../../scenarios/raft-kv.ts'
import { bareRaft } from './bare-raft.ts'
import { against, median, rate } from '../measure.ts'

const MESSAGES = 300_000
/** More than the run can complete, so the clients are never idle. */
const OPERATIONS = 60_000
const SECONDS_OF_RUNS = 4
const MAX_RUNS = 1000

/** Simulates the bundled Raft with 5 servers, 3 clients and 1% loss, without other faults or invariants. */
export function raft5(): readonly Figure[] {
  const counts = { events: 0, operations: 0 }
  const plan = raftPlan()
  const figures = against(
    'raft-5',
    'messages/s',
    () => simulated(plan, counts),
    () => {
      bareRaft(MESSAGES)
      return MESSAGES
    },
    3,
  )
  const { value } = figures[0]!
  return [
    ...figures,
    { name: 'raft-5-events', value: (value * counts.events) / MESSAGES, unit: 'events/s' },
    { name: 'raft-5-operations', value: (value * counts.operations) / MESSAGES, unit: 'committed operations/s' },
  ]
}

/** Closed-loop clients on a slightly lossy network. */
function raftPlan(): RunPlan {
  const settings = { ...raftKv.defaults, operations: OPERATIONS, durationMs: 3_600_000 }
  const operations = planOperations(raftKv, 1, settings)
  return {
    ...planRun(raftKv, 1, settings),
    faults: [],
    network: { latencyMs: [1, 10], loss: 0.01, duplication: 0 },
    syncMs: [0.2, 2],
    operations: operations.map((operation) => ({ ...operation, atMs: 0 })),
    calmAtMs: 3_600_000,
    endMs: 3_600_000,
  }
}

function simulated(plan: RunPlan, counts: { events: number; operations: number }): number {
  const world = worldOf(raftKv, plan)
  while (world.messages < MESSAGES) world.step()
  counts.events = world.hash.events
  counts.operations = world.history.operations.filter(({ outcome }) => outcome === 'ok').length
  return MESSAGES
}

/** Complete runs of the default scenario on one core, including faults, recovery, invariants and linearizability. */
export function raftKvRuns(): readonly Figure[] {
  const okCounts: number[] = []
  runSeeds(1, 20, okCounts)
  okCounts.length = 0
  const rates: number[] = []
  const untilMs = performance.now() + SECONDS_OF_RUNS * 1000
  for (let seed = 1; seed <= MAX_RUNS && performance.now() < untilMs; seed += 20)
    rates.push(rate(() => runSeeds(seed, 20, okCounts)))
  return [
    { name: 'raft-kv-runs', value: median(rates), unit: 'runs/s' },
    { name: 'raft-kv-runs-ok', value: median(okCounts), unit: 'successful operations in the median run' },
  ]
}

function runSeeds(first: number, count: number, okCounts: number[]): number {
  for (let seed = first; seed < first + count; seed++) {
    okCounts.push(executeRun(raftKv, planRun(raftKv, seed, raftKv.defaults)).operations.ok)
  }
  return count
}
