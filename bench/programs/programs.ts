import type { RunResult } from '../../explore/result.ts'
import { planRun } from '../../explore/plan/plan-run.ts'
import { executeRun } from '../../explore/run/run.ts'
import { defineScenario } from '../../explore/scenario/define-scenario.ts'
import type { Figure } from '../../reports/documents/json.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { outsidePromises } from '../../nodejs/host/microtasks.ts'
import { nodeClient } from '../../nodejs/node-client.ts'
import { nodeProgram } from '../../nodejs/node-program.ts'
import { median } from '../measure.ts'

export interface Operation {
  readonly action: 'get' | 'set'
  readonly key: string
  readonly value: string
}

type Protocol = 'http' | 'tcp'

/** The first runs take several times as long, until the JIT has compiled the hot code. */
const WARM_UP_RUNS = 100
const RUNS = 100
const RUNS_PER_PART = 20

/** The simulator's own overhead, without frameworks or faults. `services.ts` measures what users run. */
export async function programs(): Promise<readonly Figure[]> {
  return [await runsOf('tcp'), await runsOf('http')]
}

function storeOf(protocol: Protocol): Scenario {
  const file = (role: string): URL => new URL(`./${protocol}-${role}.js`, import.meta.url)
  return defineScenario({
    name: 'store',
    about: 'A store that keeps its values in memory',
    protocol: {},
    defaults: { nodes: 3, clients: 1, operations: 100, durationMs: 10_000 },
    server: () => nodeProgram(file('server')),
    client: nodeClient(file('client')),
    operation: (random, index) => ({
      action: random.pick(['get', 'set']),
      key: random.pick(['x', 'y', 'z']),
      value: `${index}`,
    }),
    properties: [],
    faults: { kinds: [] },
  })
}

/** Measures runs per CPU second, to limit the effect of other load on the host. */
async function runsOf(protocol: Protocol): Promise<Figure> {
  const scenario = storeOf(protocol)
  const rates: number[] = []
  for (let seed = 1; seed <= WARM_UP_RUNS + RUNS; seed += RUNS_PER_PART) {
    const before = process.cpuUsage()
    await outsidePromises(() => {
      for (let next = seed; next < seed + RUNS_PER_PART; next++)
        mustAnswer(executeRun(scenario, planRun(scenario, next, scenario.defaults)))
    })
    const { user, system } = process.cpuUsage(before)
    if (seed > WARM_UP_RUNS) rates.push(RUNS_PER_PART / ((user + system) / 1_000_000))
  }
  return { name: `programs-${protocol}`, value: median(rates), unit: 'runs/s of CPU time, without faults' }
}

/** A run in which few requests succeed would look misleadingly fast. */
function mustAnswer({ operations, verdict }: RunResult): void {
  if (verdict !== 'ok' || operations.ok < 50) throw new Error(`only ${operations.ok} of 100 requests were answered`)
}
