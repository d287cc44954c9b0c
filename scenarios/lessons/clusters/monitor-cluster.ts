import type { Property } from '../../../checks/property.ts'
import type { RunPlan } from '../../../explore/result.ts'
import type { NodeSpec, Scenario, ScenarioInput, Topology } from '../../../explore/scenario/scenario.ts'
import type { MonitorConfiguration } from '../../../nodes/monitor/monitor.ts'
import { neverTwice } from '../../../nodes/monitor/properties/invariants.ts'
import { atThisMoment } from '../../../nodes/monitor/properties/liveness.ts'
import { COMPUTER_ROLE } from '../../../nodes/monitor/properties/looking.ts'
import { computer } from '../../../nodes/monitor/trial/computer.ts'
import { trialProtocol, type Trouble } from '../../../nodes/monitor/trial/messages.ts'
import { troublemaker, type TroubleOperation } from '../../../nodes/monitor/trial/troublemaker.ts'
import { watchedWorker } from '../../../nodes/monitor/trial/worker.ts'
import type { Fault } from '../../../sim/faults/faults.ts'
import { names, oneRun } from './one-run.ts'
import { monitorWithBug } from '../../../nodes/monitor/bugs/index.ts'
import type { BugOption } from '../../../nodes/planted-bug.ts'

/** Lesson options for the bundled monitors and their workers. */
export interface MonitorCluster {
  readonly name: string
  readonly about: string
  readonly workers: number
  readonly monitors: number
  /** The variants by name. The lesson starts with the first. */
  readonly variants: { readonly [name: string]: Partial<MonitorConfiguration & BugOption> }
  /** The process faults that client c1 injects, and their times. */
  readonly troubles: readonly { readonly atMs: number; readonly action: Trouble; readonly node: string }[]
  readonly faults: readonly Fault[]
  readonly calmAtMs: number
  readonly durationMs: number
}

/** Much shorter than in production, but with few enough messages for a class to follow. */
export const MONITOR_TIMES = {
  heartbeatMs: 100,
  leaderTimeoutMs: 250,
  answerTimeoutMs: 50,
  checkIntervalMs: 100,
  pingTimeoutMs: 50,
  settledAfterMs: 2_000,
  backoffMs: [100, 1_600],
} as const
const PROPERTIES: readonly Property[] = [neverTwice, ...atThisMoment]

/** Builds a lesson run with monitors (m1, m2, …) and workers (w1, w2, …) on separate hosts. */
export function monitorCluster(cluster: MonitorCluster): { readonly scenario: Scenario; readonly plan: RunPlan } {
  const { variants, troubles } = cluster
  const [workers, monitors] = [names('w', cluster.workers), names('m', cluster.monitors)]
  const [first] = Object.keys(variants)
  const on = (id: string, machine: Parameters<typeof computer>[0]['machine']): NodeSpec => ({
    id,
    role: COMPUTER_ROLE,
    machine: () => computer({ machine }),
  })
  const topology = ({ settings, operations }: ScenarioInput): Topology => {
    const nodes = workers.map((node) => ({ node, supervisor: node }))
    const configuration = { monitors, nodes, ...MONITOR_TIMES, ...variants[settings.bug ?? first!] }
    return {
      protocol: trialProtocol,
      nodes: [
        ...workers.map((id) => on(id, watchedWorker)),
        ...monitors.map((id) => on(id, () => monitorWithBug(configuration))),
        {
          id: 'c1',
          role: 'client',
          machine: () => troublemaker(operations as unknown as readonly TroubleOperation[], 100),
        },
      ],
    }
  }
  const operations = troubles.map(({ atMs, ...input }) => ({ client: 0, atMs, input }))
  const run = { ...cluster, servers: cluster.workers, clients: 1, operations }
  return oneRun(run, first!, { topology, properties: () => PROPERTIES })
}
