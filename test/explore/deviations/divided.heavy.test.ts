/** However a search by deviations is divided, it gives the result of one thread. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import { describe, expect, test } from 'vitest'
import { always } from '../../../checks/property.ts'
import { chooseModels } from '../../../explore/deviations/default-models.ts'
import { type BoundedModel, DeviationSearch, mergeShards } from '../../../explore/deviations/search/search.ts'
import { type DeviationLimits, exploreDeviations, resultOf } from '../../../explore/exhaustive/by-deviations.ts'
import type { SearchStop } from '../../../explore/exhaustive/result.ts'
import { defineScenario } from '../../../explore/scenario/define-scenario.ts'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import { readResult, readWork, writeResult, writeWork } from '../../../runner/fleet/wire.ts'
import { exploreOnWorkers } from '../../../runner/model-check/deviations.ts'
import { perform } from '../../../runner/sweep/perform.ts'
import type { Runner, Task, TaskKind } from '../../../runner/sweep/task.ts'
import type { ClientContext } from '../../../sim/machine/machine.ts'
import { independentStream } from '../../../sim/random/random.ts'
import { commit } from './systems/commit.ts'
import { mirror } from './systems/mirror.ts'

const ORIGIN = { limits: {} }

/** Passes tasks through the fleet's encoding, and finishes them in a random order. */
function shuffledRunner(scenario: Scenario, parallel: number, taskRuns: number): Runner {
  const random = independentStream(parallel, 'order')
  let isClosed = false
  return {
    parallel,
    taskRuns,
    run: async <Kind extends TaskKind>(task: Task<Kind>) => {
      for (let turns = random.integer(0, 2 * parallel); turns >= 0; turns--) await nextTurn()
      if (isClosed) throw new Error('The task was abandoned.')
      const received = readWork(writeWork({ verify: false, task })).task as Task<Kind>
      return readResult(scenario, task.kind, writeResult(task.kind, perform(scenario, received)))
    },
    verify: () => Promise.reject(new Error('A model check verifies nothing.')),
    close: async () => void (isClosed = true),
  }
}

async function drive(search: DeviationSearch, runner: Runner, limits: DeviationLimits = {}, stop?: SearchStop) {
  const end = await exploreOnWorkers({ search, origin: ORIGIN, limits, openRunner: () => runner, monitor: () => stop })
  return resultOf(search.models, end)
}

/** As on the command line, the further workloads get fewer deviations. */
function modelsOf(scenario: Scenario, deviations: number, request: object = {}): readonly BoundedModel[] {
  const { main, further } = chooseModels(scenario, { ...ORIGIN, seed: 1, ...request })
  return [
    ...main.map((model) => ({ model, deviations })),
    ...further.map((model) => ({ model, deviations: Math.max(0, deviations - 1) })),
  ]
}

/** No operation is ever answered, so each may begin at once or after a wait. That gives 512 runs without a deviation. */
const unanswered = defineScenario({
  name: 'unanswered',
  about: 'Clients that wait for ever',
  protocol: {},
  defaults: { nodes: 1, clients: 10, operations: 10 },
  server: () => ({
    start: (ctx: ClientContext<never, 'tick'>) => ctx.setTimer('tick', 50),
    onMessage() {},
    onTimer: (_state: unknown, ctx: ClientContext<never, 'tick'>) => ctx.setTimer('tick', 50),
  }),
  client: ({ operations: [operation] }) => ({
    start: (ctx: ClientContext<never, 'begin'>) => operation && ctx.setTimer('begin', operation.atMs),
    onMessage() {},
    onTimer: (_state: unknown, ctx: ClientContext<never, 'begin'>) => ctx.history.invoke(operation!.id, null),
  }),
  operation: () => null,
  faults: { kinds: [] },
  properties: [always('holds', () => undefined)],
})

const CHECKS = [
  { name: 'a pass', models: () => modelsOf(mirror(), 1), expected: { verdict: 'ok', completeDeviations: 0 } },
  {
    name: 'a violation',
    models: () => modelsOf(mirror(), 2, { bug: 'ack-before-sync' }),
    expected: { verdict: 'violated', deviations: 1 },
  },
  {
    name: 'a known failure',
    models: () => modelsOf(mirror({ known: ['cannot be ordered'] }), 1, { bug: 'ack-before-sync' }),
    expected: { verdict: 'ok', known: { 'cannot be ordered': expect.any(Number) } },
  },
  {
    name: 'a system that allows no deviation',
    models: () => modelsOf(unanswered, 3, { operations: 0 }),
    expected: { verdict: 'ok', completeDeviations: 3, runs: 1 },
  },
  {
    name: 'lost and late datagrams',
    models: () => modelsOf(commit, 2, { bug: 'forgets-to-ask', operations: 1 }),
    expected: { verdict: 'violated' },
  },
  {
    name: 'more alternatives than fit into a share',
    models: () => modelsOf(unanswered, 0, { clients: 10, operations: 10 }),
    expected: { verdict: 'ok', runs: 512 },
  },
]

describe.each(CHECKS)('$name', ({ models: listModels, expected }) => {
  const models = listModels()
  const { scenario } = models[0]!.model
  const inOneThread = exploreDeviations(models)

  test('is what one thread finds', () => {
    expect(inOneThread).toMatchObject(expected)
  })

  test.each([
    [1, 1000],
    [7, 1],
  ])('is the same with %i workers and tasks of %i runs', async (workers, taskRuns) => {
    expect(await drive(new DeviationSearch(models), shuffledRunner(scenario, workers, taskRuns))).toEqual(inOneThread)
  })

  test.each([2, 5])('is the same in %i shards', async (of) => {
    const shards = Array.from({ length: of }, (_, index) => new DeviationSearch(models, { index: index + 1, of }))
    for (const shard of shards) await drive(shard, shuffledRunner(scenario, 2, 20))
    const merged = mergeShards(
      models,
      shards.map(({ ownTallies }) => ownTallies),
    )
    expect(resultOf(merged, undefined)).toEqual(inOneThread)
  })
})

describe('a divided search', () => {
  const scenario = mirror()
  const models = modelsOf(scenario, 1)

  test.each([{ maxWork: 3_000 }, { maxStates: 500 }])('ends at the same run with %j', async (limits) => {
    const result = await drive(new DeviationSearch(models), shuffledRunner(scenario, 5, 30), limits)
    expect(result).toEqual(exploreDeviations(models, limits))
    expect(result.explored).toBe('a part')
  })

  test('leaves the other part of the last level to the other shard', async () => {
    const { runs } = await drive(new DeviationSearch(models, { index: 1, of: 2 }), shuffledRunner(scenario, 2, 20))
    expect(runs).toBeLessThan(0.75 * exploreDeviations(models).runs!)
  })

  test('stops for its monitor although no worker answers', async () => {
    const silent = { ...shuffledRunner(scenario, 1, 1), run: () => new Promise<never>(() => {}) }
    const result = await drive(new DeviationSearch(models), silent, {}, { limit: 'time', reason: 'too late' })
    expect(result).toMatchObject({ verdict: 'unknown', reason: 'too late', completeDeviations: -1 })
  })
})
