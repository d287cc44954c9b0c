import { Script } from 'node:vm'
import { expect, test } from 'vitest'
import { sized } from '../support/extended.ts'
import { executeRun, outsidePromises, planRun } from '../../index.ts'
import { Sandbox } from '../../nodejs/host/sandbox.ts'
import { type Lives, lives } from './support/lives.ts'
import { output, project, runIn } from './support/programs.ts'

/** Prints what an earlier process left on a built-in object, then leaves its own mark. */
const LEAVES = `
import { Server, Socket } from 'node:net'
import { Agent } from 'node:http'

const places = { Object, Error, Agent, Socket, server: Server.prototype, array: Array.prototype, math: Math, intl: Intl, set: Set.prototype, method: Array.prototype.push, iterator: Object.getPrototypeOf([].values()), global: globalThis }
const found = Object.entries(places).filter(([, place]) => 'left' in place).map(([name]) => name)
const keys = []
for (const key in []) keys.push(key)
console.log(found.join() || 'nothing', typeof push, Error.stackTraceLimit, [].at(0), keys.length, Array.prototype.push[0])
const [name] = process.argv.slice(2)
if (name === 'changed') Array.prototype.at = () => 'changed'
else if (name === 'frozen') Object.freeze(Error.prototype)
else if (name === 'shown') Object.defineProperty(Array.prototype, 'at', { enumerable: true })
else if (name === 'element') Array.prototype.push[0] = 'left'
else if (name === 'limit') Error.stackTraceLimit = 3
else Object.defineProperty(places[name], 'left', { value: 1, configurable: name !== 'global' })
globalThis.push = 'a global'`

test.for([
  'Object',
  'Error',
  'Agent',
  'Socket',
  'server',
  'array',
  'math',
  'intl',
  'set',
  'method',
  'element',
  'iterator',
  'global',
  'changed',
  'frozen',
  'shown',
  'limit',
])('a restarted program does not see its earlier changes to: %s', async (place) => {
  const folder = project({ 'n1.ts': LEAVES })
  for (let start = 1; start <= 3; start++) {
    const world = await runIn(folder, ['n1'], { options: { arguments: [place] }, untilMs: 100 })
    expect(output(world)).toEqual(['nothing undefined 10 undefined 0 undefined'])
  }
})

test('a realm whose changes can be undone is reused for the next start', () => {
  const clockwork = {
    wallClock: () => 0,
    random: () => 0,
    queueMicrotask() {},
    importModule() {},
    stackOf: String,
    step() {},
    search: () => null,
  }
  const first = Sandbox.for('/app/program.ts')
  const realm = first.realmOf(clockwork, { setTimeout() {} })
  realm.evaluate(new Script(`Error.stackTraceLimit = Object.defineProperty(Reflect, 'own', { value: 1 }).own`))
  first.leave()
  expect(Sandbox.for('/app/program.ts').realmOf(clockwork, { setTimeout() {} })).toBe(realm)
})

async function die(leak: 'yes' | 'no', runs: number): Promise<Lives['counts']> {
  const { scenario, counts } = lives(leak)
  for (let seed = 1; seed <= runs; seed++)
    await outsidePromises(() => {
      const { violations } = executeRun(scenario, planRun(scenario, seed, scenario.defaults))
      expect(violations).toEqual([])
    })
  return counts
}

test('no callback of a dead process runs', async () => {
  const { deaths, alive, dead } = await die('no', sized(8, 20))
  expect(deaths).toBeGreaterThan(sized(20, 60))
  expect(alive).toBeGreaterThan(sized(300, 1000))
  expect(dead).toBe(0)
})

test('the dead-process check detects a deliberately leaked callback', async () => {
  expect((await die('yes', 3)).dead).toBeGreaterThan(0)
})

test('a restarted client keeps the schedule of its workload', async () => {
  const { scenario } = lives('no')
  const operations = [100, 600, 900].map((atMs, id) => ({ id, client: 0, atMs, input: null }))
  const faults = [{ id: 1, kind: 'kill', node: 'c1', atMs: 400, restartAfterMs: 100 }] as const
  const plan = { ...planRun(scenario, 1, scenario.defaults), operations, faults, calmAtMs: 1_000, endMs: 1_000 }
  const { history } = await outsidePromises(() => executeRun(scenario, plan))
  expect(history.map(({ invokedAtMs }) => Math.round(invokedAtMs))).toEqual([100, 600, 900])
})

test('every start gets its own copy of a JSON module', async () => {
  const folder = project({
    'data.json': '\uFEFF{"list": [1, 2], "nested": {"count": 0.5}}',
    'odd.json': '{"inner": {"__pro\\u0074o__": {"isAdmin": true}}}',
    'n1.ts': `
      import { createRequire } from 'node:module'
      const [data, odd] = ['./data.json', './odd.json'].map(createRequire(import.meta.url))
      console.log(JSON.stringify(data), data.list.constructor === Array, Object.keys(odd.inner)[0], odd.inner.isAdmin)
      data.list[0] = data.nested.count++`,
  })
  for (let start = 1; start <= 4; start++)
    expect(output(await runIn(folder, ['n1'], { untilMs: 100 }))).toEqual([
      '{"list":[1,2],"nested":{"count":0.5}} true __proto__ undefined',
    ])
})

test('changes to Reflect and Symbol, and the last RegExp match, do not leak into the next run', async () => {
  const folder = project({
    'n1.ts': `
      console.log(RegExp.$1 || 'none', typeof Reflect.registry, typeof Reflect.get.mark, typeof Symbol.observable)
      Object.defineProperty(Reflect, 'registry', { value: {} })
      Reflect.get.mark = Symbol.observable = /(secret)/.exec('secret')`,
  })
  for (let start = 1; start <= 3; start++)
    expect(output(await runIn(folder, ['n1'], { untilMs: 100 }))).toEqual(['none undefined undefined undefined'])
})
