import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { spawnSync } from '../../support/child-process.ts'
import { ROOT } from '../../support/compiler.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { petrel } from '../support/petrel.ts'

const library = (limit: number) => `export const add = (items, item) => items.length < ${limit} && items.push(item)`
const CONFIG = `import assert from 'node:assert'
import { defineAsyncScenario, role } from 'petrel'
const list = role({
  start: async (node) => ({ ...(await node.import('lists')), items: [], count: 0 }),
  actions: { add: (list, draw) => void (list.count++, list.add(list.items, draw.unique())) },
})
export default defineAsyncScenario({
  name: 'lists', roles: { list }, actions: 4, longOutages: false, faults: { kinds: ['pause'] },
  always: { 'is short': ({ list }) => assert(list.every(({ count }) => count < 2)) },
  eventually: { 'keeps all': ({ list: [{ items, count }] }) => items.length === count || 'an item is missing' },
})`

function createProject(files: Readonly<Record<string, string>> = {}): string {
  const folder = temporaryFolder({ 'package.json': '{ "type": "module" }', 'petrel.config.mjs': CONFIG, ...files })
  mkdirSync(join(folder, 'node_modules/lists'), { recursive: true })
  install(folder, '1.0.0', 3)
  symlinkSync(ROOT, join(folder, 'node_modules/petrel'))
  symlinkSync(join(ROOT, 'node_modules/vitest'), join(folder, 'node_modules/vitest'))
  return folder
}

function install(folder: string, version: string, limit: number): void {
  writeFileSync(
    join(folder, 'node_modules/lists/package.json'),
    JSON.stringify({ version, type: 'module', main: 'index.js' }),
  )
  writeFileSync(join(folder, 'node_modules/lists/index.js'), library(limit))
}

const run = (folder: string, ...more: readonly string[]) =>
  petrel(folder, ['run', '--runs', '4', '--jobs', '1', ...more])
const entriesIn = (folder: string): readonly string[] =>
  Object.values<object>(JSON.parse(readFileSync(join(folder, 'petrel-baseline.json'), 'utf8')).accepted)
    .flatMap((scenarios) => Object.values(scenarios))
    .flat()

function vitest(folder: string, variables: Readonly<Record<string, string>> = {}) {
  const { VITEST: _inside, ...inherited } = process.env
  const options = { cwd: folder, encoding: 'utf8', env: { ...inherited, NO_COLOR: '1', ...variables } } as const
  return spawnSync(process.execPath, [join(ROOT, 'node_modules/vitest/vitest.mjs'), 'run'], options)
}

test('accepted failures survive an unrelated edit, and one that has gone is reported and removed', () => {
  const folder = createProject()
  expect(run(folder)).toMatchObject({ status: 1, stdout: expect.stringContaining('2 kinds in 4 of 4 runs') })
  expect(petrel(folder, ['accept']).status).toBe(0)
  expect(
    entriesIn(folder)
      .map((entry) => entry.slice(9))
      .sort(),
  ).toEqual([
    '(seed 0x1, needs no fault) is short: AssertionError',
    '(seed 0x1, needs no fault, secondary) keeps all: an item is missing',
  ])
  writeFileSync(join(folder, 'petrel.config.mjs'), `// A comment that moves every line.\n\n${CONFIG}`)
  install(folder, '1.0.1', 99)
  const elsewhere = run(folder, '--seed', '50')
  expect(elsewhere).toMatchObject({ status: 0, stdout: expect.stringMatching(/keeps all[^]*did\s+not\s+occur/) })
  expect(petrel(folder, ['accept']).stderr).toContain('did not repeat that run')
  expect(entriesIn(folder)).toHaveLength(2)
  run(folder)
  expect(petrel(folder, ['accept']).stdout).toMatch(/removed .* keeps all/)
  expect(entriesIn(folder)).toHaveLength(1)
})

test('merged shards list the same failures as one process, and can be accepted', () => {
  const folder = createProject()
  for (const shard of [1, 2])
    writeFileSync(join(folder, `${shard}.json`), run(folder, '--json', '--shard', `${shard}/2`).stdout)
  expect(petrel(folder, ['merge', '1.json', '2.json']).stdout).toContain('2 kinds in 4 of 4 runs')
  petrel(folder, ['accept'])
  expect(run(folder).status).toBe(0)
})

test('a failed simulationTest says how to list the other failures, which petrel accept then accepts', () => {
  const folder = createProject({
    'lists.test.mjs': `import { simulationTest } from 'petrel/vitest'
import lists from './petrel.config.mjs'
simulationTest('lists', lists, { runs: 4 })`,
  })
  const first = vitest(folder)
  expect(first.stderr).toContain('PETREL_ALL_FAILURES=1 npx vitest run lists.test.mjs')
  expect(first.stderr).not.toContain('keeps all')
  expect(vitest(folder, { PETREL_ALL_FAILURES: '1' }).stderr).toContain('keeps all')
  petrel(folder, ['accept'])
  expect(vitest(folder).status).toBe(0)
  expect(run(folder).status).toBe(0)
})

test('petrel accept accepts the failure of a simulation()', () => {
  const folder = createProject({
    'script.test.mjs': `import { simulation } from 'petrel/testing'
import { expect, test } from 'vitest'
test('is lucky', () => simulation({ runs: 20 }, () => expect(Math.random()).toBeLessThan(0.7)))`,
  })
  expect(vitest(folder).status).toBe(1)
  petrel(folder, ['accept'])
  expect(vitest(folder).status).toBe(0)
})

test.each([
  ['upgraded', '1.0.1'],
  ['patched', '1.0.0'],
])('a replay says that a dependency has been %s, and that its failure has gone', (_, version) => {
  const folder = createProject({ 'petrel.config.mjs': CONFIG.replace(/ +always: .*/, '') })
  const [token] = /v\d\.lists\.\S+/.exec(run(folder, '--bail').stdout)!
  expect(petrel(folder, ['replay', token])).toMatchObject({ status: 1, stderr: '' })
  install(folder, version, 99)
  const { status, stdout, stderr } = petrel(folder, ['replay', token])
  expect(stderr).toContain('a dependency, or a file that the scenario loads, has changed')
  expect([status, stdout.includes('GONE')]).toEqual([0, true])
})

const TWO_SCENARIOS = `${CONFIG.replace('export default', 'const lists =')}
const other = defineAsyncScenario({ name: 'other', roles: { list }, eventually: { never: () => false } })
export default { scenarios: [lists, other] }`

test('petrel accept takes the failures of the last command, and others only on request', () => {
  const folder = createProject({ 'petrel.config.mjs': TWO_SCENARIOS })
  run(folder, 'lists')
  run(folder, 'other')
  expect(petrel(folder, ['accept']).stderr).toContain('left out the failures in 1 result of earlier commands')
  expect(entriesIn(folder)).toEqual([expect.stringContaining('never')])
  petrel(folder, ['accept', '--all'])
  expect(entriesIn(folder)).toHaveLength(3)
})

test('petrel accept selects failures by their text or their scenario', () => {
  const folder = createProject({ 'petrel.config.mjs': TWO_SCENARIOS })
  run(folder)
  expect(petrel(folder, ['accept', '--only', 'is long'])).toMatchObject({
    status: 64,
    stderr: expect.stringContaining('is short'),
  })
  petrel(folder, ['accept', '--only', 'is short'])
  expect(entriesIn(folder)).toEqual([expect.stringContaining('is short')])
  petrel(folder, ['accept', '--only', 'other'])
  expect(entriesIn(folder)).toHaveLength(2)
})

test('the test files of one vitest command count as one command', () => {
  const testOf = (index: number) => `import { simulationTest } from 'petrel/vitest'
import config from './petrel.config.mjs'
simulationTest('test', config.scenarios[${index}], { runs: 4 })`
  const folder = createProject({ 'petrel.config.mjs': TWO_SCENARIOS, 'a.test.mjs': testOf(0), 'b.test.mjs': testOf(1) })
  vitest(folder)
  petrel(folder, ['accept'])
  expect(entriesIn(folder)).toHaveLength(2)
})

test('petrel accept refuses the failures of code that has changed since', () => {
  const folder = createProject()
  run(folder)
  writeFileSync(join(folder, 'petrel.config.mjs'), CONFIG.replace('count < 2', 'count < 99'))
  expect(petrel(folder, ['accept'])).toMatchObject({ status: 2, stderr: expect.stringContaining('code has changed') })
  expect(existsSync(join(folder, 'petrel-baseline.json'))).toBe(false)
})

test('petrel accept replaces the entries of an earlier release', () => {
  const folder = createProject()
  const path = join(folder, 'petrel-baseline.json')
  run(folder)
  petrel(folder, ['accept'])
  const current = readFileSync(path, 'utf8')
  writeFileSync(path, current.replaceAll(', needs no fault', ''))
  expect(run(folder)).toMatchObject({ status: 1, stdout: expect.stringMatching(/accept\s+it\s+again/) })
  petrel(folder, ['accept'])
  expect(readFileSync(path, 'utf8')).toBe(current)
})

test('both passes of a model check honour and report a known failure', () => {
  const config = `import { always, defineScenario } from 'petrel'
export default defineScenario({
  name: 'ticks', about: 'ticks', protocol: {}, defaults: { nodes: 1, clients: 0 }, known: ['has ticked'],
  server: () => ({
    start: (ctx) => (ctx.setTimer('tick', 100), { ticks: 0 }), onMessage() {}, onTimer: (state) => void state.ticks++,
  }),
  properties: [always('is still', (view) => (view.node('n1').state?.ticks > 0 ? 'has ticked' : undefined))],
})`
  const folder = createProject({ 'petrel.config.mjs': config })
  const document = JSON.parse(petrel(folder, ['run', '--exhaustive', '--json']).stdout)
  expect(document).toMatchObject({ verdict: 'ok', secondPass: { known: { 'has ticked': expect.any(Number) } } })
  expect(document.known['has ticked']).toBeGreaterThan(document.secondPass.known['has ticked'])
  expect(petrel(folder, ['run', '--exhaustive', '--deviations', '1']).stdout).toMatch(/known +has ticked/)
})
