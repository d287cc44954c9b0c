import type { Bounds } from '../../explore/exhaustive/bounds.ts'
import { smallSystem } from '../../explore/exhaustive/small-scenario.ts'
import type { SmallSystem } from '../../explore/exhaustive/system.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import type { Figure } from '../../reports/documents/json.ts'
import { exploreAll } from '../../runner/model-check/explore-all.ts'
import { dhtKv } from '../../scenarios/dht-kv.ts'
import { monitor } from '../../scenarios/monitor.ts'
import { raftKv } from '../../scenarios/raft-kv.ts'
import { twoPhaseCommit } from './two-phase-commit.ts'

/** Measures states and steps per CPU second. Each model is checked once and without a warm-up, as a user would. */
export function exhaustive(): readonly Figure[] {
  return [
    ...measureScenario('exhaustive', raftKv, 10),
    ...measureScenario('exhaustive-dht-kv', dhtKv, 9),
    ...measureScenario('exhaustive-monitor', monitor, 5),
    ...measure('exhaustive-two-phase-7', twoPhaseCommit(7), { network: 'duplicating' }),
    ...measure('exhaustive-two-phase-8', twoPhaseCommit(8), { network: 'duplicating' }),
  ]
}

/** The model of `petrel run NAME --exhaustive --operations 1 --depth DEPTH`. */
function measureScenario(name: string, scenario: Scenario, depth: number): readonly Figure[] {
  const settings = { nodes: 3, clients: 1, operations: 1, durationMs: scenario.defaults.durationMs }
  return measure(name, smallSystem(scenario, settings), { depth, timeouts: 1 })
}

function measure(name: string, model: SmallSystem, bounds: Partial<Bounds>): readonly Figure[] {
  const before = process.cpuUsage()
  const { verdict, states, steps } = exploreAll(model, { ...bounds, maxStates: Infinity })
  const { user, system } = process.cpuUsage(before)
  if (verdict !== 'ok') throw new Error(`The model check of the benchmark ${name} ended as ${verdict}.`)
  const cpuSeconds = (user + system) / 1e6
  return [
    { name, value: states / cpuSeconds, unit: 'states/s' },
    { name: `${name}-steps`, value: steps / cpuSeconds, unit: 'steps/s' },
  ]
}
