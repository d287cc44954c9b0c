import { describe, expect, test } from 'vitest'
import { executeRun, outsidePromises, planRun, role } from '../../index.ts'
import { describePass } from '../../reports/step-coverage.ts'
import { PLAIN } from '../../reports/text/style.ts'
import { define, runWith, sweep } from './support.ts'
import { api, call } from './systems/http.mjs'
import { heartbeat, RECOVERIES } from './systems/recoveries.mjs'

const createCache = () => RECOVERIES['a cache keeps a fill that has outlasted a reconnection'][1](false)
const createRegistry = () => RECOVERIES['an instance registers again only once'][1](false)
/** Seeds of the first pass whose runs are children. */
const CHILD_SEEDS = [12, 18, 19, 32, 99, 112]
const BUSY_SEED = 14

async function plansOf(scenario, seeds, choice = {}) {
  await scenario.prepare()
  return await outsidePromises(() => seeds.map((seed) => planRun(scenario, seed, scenario.defaults, choice)))
}

describe('the plan of a seed', () => {
  test('does not depend on which seeds were planned before it', async () => {
    const inOrder = await plansOf(createCache(), CHILD_SEEDS)
    const backwards = await plansOf(createCache(), CHILD_SEEDS.toReversed())
    expect(backwards.toReversed()).toEqual(inOrder)
    expect(inOrder.every(({ seed, luck }) => seed !== luck)).toBe(true)
  })

  test('gives a node only actions of its own role, also if two roles act at the same moment', async () => {
    const server = role({
      start: (node) => node.serve(() => new Response('ok')),
      actions: { announce: () => {} },
    })
    const client = role({
      start: () => ({}),
      actions: { save: () => fetch('http://server/', { method: 'POST', signal: AbortSignal.timeout(500) }) },
    })
    const seedsOfHolds = Array.from({ length: 100 }, (_, turn) => 8 + 20 * turn)
    const plans = await plansOf(define({ client, server }, { actions: 300 }), seedsOfHolds)
    const inputs = plans.flatMap(({ operations }) => operations.map(({ input }) => `${input.role} ${input.action}`))
    expect(new Set(inputs)).toEqual(new Set(['client save', 'server announce']))
  })

  test("keeps the scenario's number of actions, unless the run is busy", async () => {
    const seeds = Array.from({ length: 20 }, (_, index) => index + 1).filter((seed) => seed !== BUSY_SEED)
    for (const { operations } of await plansOf(createCache(), seeds)) expect(operations).toHaveLength(30)
  })

  test('has only the faults that are allowed', async () => {
    const seeds = Array.from({ length: 40 }, (_, index) => index + 1)
    const plans = await plansOf(createCache(), seeds, { nemesis: ['delay'] })
    expect(new Set(plans.flatMap(({ faults }) => faults.map(({ kind }) => kind)))).toEqual(new Set(['delay']))
  })

  test('tries more single faults in the second pass if the scenario has many steps', async () => {
    const countSingles = async (paths) => {
      const actions = Object.fromEntries([...paths].map((path) => [path, () => call(`http://api/${path}`, {})]))
      const scenario = define({ api, app: role({ start: () => ({}), actions }) }, { actions: 30 })
      const seeds = Array.from({ length: 20 }, (_, index) => index + 1)
      const plans = await plansOf(scenario, seeds, { strategy: 'messages' })
      return plans.filter(({ seed, luck, faults }) => seed === luck && faults.length === 1).length
    }
    expect(await countSingles('ghijklmnop')).toBeGreaterThanOrEqual(14)
    expect(await countSingles('g')).toBeLessThan(14)
  })

  test('can still be made inside an async function', async () => {
    const scenario = createCache()
    await scenario.prepare()
    expect(planRun(scenario, CHILD_SEEDS[0], scenario.defaults).faults).not.toEqual([])
  })
})

describe('a connection that ends under steady traffic', () => {
  const steady = Array.from({ length: 12 }, (_, turn) => [0, 'feed', 'publish', 2000 + turn * 10_000])
  const runSteadily = (scenario) => runWith(scenario, { actions: steady, calmAtMs: 120_000 })

  test('fails the run if the traffic is the cause', async () => {
    const { violations } = await runSteadily(heartbeat(true))
    expect(violations[0].summary).toMatch(
      /reader loses its connection \(GET \/ of feed\) at 60\.\d+ s without any fault/,
    )
  })

  test.each([true, false])('a busy run has the actions to postpone a short heartbeat (bug: %s)', async (hasBug) => {
    const scenario = heartbeat(hasBug, undefined, 2000)
    const [plan] = await plansOf(scenario, [BUSY_SEED])
    expect(plan.operations.length).toBeGreaterThan(scenario.defaults.operations)
    const { violations } = await outsidePromises(() => executeRun(scenario, plan))
    expect(violations.map(({ summary }) => /loses its connection/.test(summary))).toEqual(hasBug ? [true] : [])
  })

  const closeAtFifth = (socket) => (socket.count = (socket.count ?? 0) + 1) === 5 && socket.close()
  const closeWhenOld = (socket) => (socket.firstMs ??= Date.now()) < Date.now() - 35_000 && socket.close()
  const closeLater = (socket) => (socket.timer ??= setTimeout(() => socket.close(), 45_000))
  test.each([
    ['after a number of messages', closeAtFifth],
    ['at the first action after a time', closeWhenOld],
    ['a while after an action', closeLater],
  ])('passes if the server closes it on purpose, %s', async (_when, onPublish) => {
    expect((await runSteadily(heartbeat(false, onPublish))).violations).toEqual([])
  })
})

describe('a pass', () => {
  test('names the steps of a recovery that met no fault', async () => {
    const faults = [{ kind: 'kill', node: 'registry', atMs: 1000, restartAfterMs: 30 }]
    const { steps, verdict } = await runWith(createRegistry(), { faults, calmAtMs: 15_000 })
    const text = describePass(
      { scenario: 'registry', runs: 1, passes: [{ strategy: 'default', runs: 1 }], verdict, steps },
      PLAIN,
    )
    expect(text).toContain('0 of 2 kinds of recovery step met a fault')
    expect(text).toMatch(/recovery +no fault at instance to registry: POST \/register/)
  })

  test('counts those that met one', async () => {
    const { steps } = await sweep(createRegistry(), 20)
    const again = steps.find(({ name, isRecovery }) => isRecovery && name.includes('registry: POST /register'))
    expect(again.runsWithFault).toBeGreaterThan(0)
  })
})
