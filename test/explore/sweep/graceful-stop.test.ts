import { describe, expect, test } from 'vitest'
import { sweepSeeds } from '../../../explore/sweep/sweep.ts'
import {
  always,
  type AnyMachine,
  defineScenario,
  planRun,
  type Scenario,
  type ScenarioDefinition,
} from '../../../index.ts'

const SEEDS = 40
const idle: AnyMachine = { start: () => ({}), onMessage: () => undefined }

/** Saves its count when it stops, and marks the file as complete. The mistake marks it before saving. */
function counter(savesLate: boolean): AnyMachine {
  return {
    start: (ctx) => {
      const isClean = ctx.disk.read('clean') !== undefined
      return { isTorn: isClean && ctx.disk.read('count') === undefined }
    },
    onMessage: () => undefined,
    onTimer: (_state, ctx) => ctx.disk.append('count', Uint8Array.of(1)),
    onStop: (_state, ctx) => {
      if (savesLate) ctx.setTimer('save', 10)
      else ctx.disk.append('count', Uint8Array.of(1))
      ctx.disk.sync()
      ctx.disk.append('clean', Uint8Array.of(1))
      ctx.exit('saved')
    },
  }
}

function scenarioOf(server: ScenarioDefinition['server'], faults: ScenarioDefinition['faults'] = {}): Scenario {
  return defineScenario({
    name: 'counter',
    about: 'Servers save a count when they stop',
    defaults: { nodes: 3, clients: 0 },
    server,
    faults,
    properties: [
      always('a clean stop has saved the count', ({ nodes }) =>
        nodes.some(({ state }) => (state as { isTorn?: boolean } | undefined)?.isTorn)
          ? 'the count is lost'
          : undefined,
      ),
    ],
  })
}

function failuresOf(scenario: Scenario): readonly string[] {
  return sweepSeeds(scenario, { settings: scenario.defaults }, 1, SEEDS).failures.map(
    ({ violation }) => violation.property,
  )
}

function deployedIn(scenario: Scenario): ReadonlySet<string> {
  const faults = Array.from({ length: SEEDS }, (_, seed) => planRun(scenario, seed, scenario.defaults).faults).flat()
  return new Set(faults.flatMap((fault) => (fault.kind === 'deploy' ? [fault.node] : [])))
}

describe('a default sweep', () => {
  test('finds an onStop that exits before its work is done, and passes the correct one', () => {
    expect(failuresOf(scenarioOf(() => counter(true)))).toEqual(['a clean stop has saved the count'])
    expect(failuresOf(scenarioOf(() => counter(false)))).toEqual([])
  })

  test('deploys only the nodes that have onStop', () => {
    expect(deployedIn(scenarioOf(({ id }) => (id === 'n2' ? counter(false) : idle)))).toEqual(new Set(['n2']))
    expect(deployedIn(scenarioOf(() => idle))).toEqual(new Set())
  })

  test.each(['kill', 'deploy'] as const)('deploys nothing without %s', (kind) => {
    expect(deployedIn(scenarioOf(() => counter(false), { without: [kind] }))).toEqual(new Set())
  })

  test('never restarts a server whose disk loses synced data', () => {
    const scenario = scenarioOf(() => counter(false), { kinds: ['deploy', 'lost-sync'] })
    const plans = Array.from({ length: 300 }, (_, seed) => planRun(scenario, seed, scenario.defaults).faults)
    const nodesOf = (faults: (typeof plans)[number], kind: string): ReadonlySet<string> =>
      new Set(faults.flatMap((fault) => (fault.kind === kind && 'node' in fault ? [fault.node] : [])))
    const both = plans.map((faults) => [nodesOf(faults, 'deploy'), nodesOf(faults, 'lost-sync')] as const)
    expect(both.some(([deployed, untrusted]) => deployed.size > 0 && untrusted.size > 0)).toBe(true)
    expect(both.filter(([deployed, untrusted]) => !deployed.isDisjointFrom(untrusted))).toEqual([])
  })
})
