import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { buildAt } from '../../released/support/petrel.ts'
import { ROOT } from '../../support/compiler.ts'
import { sharedFolder } from '../../support/temp-folder.ts'

const CONFIG = `
import { always, defineConfig, defineScenario, linearizable, workloadClient } from 'petrel'
import { register } from 'petrel/checks'

const store = (name, writes) => defineScenario({
  name, about: 'Servers that never replicate', defaults: { nodes: 2 }, faults: { kinds: [] },
  protocol: { request: { transport: 'stream', open: true }, response: { transport: 'stream' } },
  server: () => ({
    start: () => ({ value: null }),
    onMessage: (state, ctx, from, { id, input }) => {
      if (input.action === 'write') state.value = input.value
      ctx.send(from, { type: 'response', id, value: state.value })
    },
  }),
  client: ({ servers, operations }) => workloadClient({
    servers, operations, timeoutMs: 300,
    request: ({ id, input }) => ({ type: 'request', id, input }),
    reply: ({ id, value }) => ({ operation: id, outcome: 'ok', output: value }),
  }),
  operation: (random, index) => (writes(random, index) ? { action: 'write', value: 1 } : { action: 'read' }),
  properties: [linearizable(register)],
})

const serversOnly = (name, onTimer) => defineScenario({
  name, about: 'No clients', defaults: { nodes: 1, clients: 0 }, protocol: {}, faults: { kinds: [] },
  server: () => ({ start: (ctx) => (ctx.setTimer('tick', 1), { rows: [] }), onMessage() {}, onTimer }),
  properties: [always('holds', () => undefined)],
})

export default defineConfig({ scenarios: [
  store('alternating', (_random, index) => index % 2 === 0),
  store('mostly-reads', (random) => random.chance(0.1)),
  serversOnly('once', () => {}),
  serversOnly('idle', (_state, ctx) => ctx.setTimer('tick', 1)),
  serversOnly('growing', (state, ctx) => {
    ctx.setTimer('tick', 1)
    state.rows = Array(5000).fill((state.rows[0] ?? 0) + 1)
  }),
] })`

const folder = sharedFolder()
mkdirSync(join(folder, 'node_modules'))
symlinkSync(ROOT, join(folder, 'node_modules', 'petrel'))
writeFileSync(join(folder, 'petrel.config.mjs'), CONFIG)

function check(args: string, variables: NodeJS.ProcessEnv = {}) {
  return buildAt(ROOT, variables).run(folder, ['run', ...args.split(' '), '--exhaustive'])
}

test.each(['alternating', 'mostly-reads'])(
  'the default check of the store %s fails, unless it has one server',
  (name) => {
    expect(check(name)).toMatchObject({ status: 1, stdout: expect.stringContaining('> linearizable') })
    expect(check(`${name} --nodes 1 --depth 10`)).toMatchObject({
      status: 0,
      stdout: expect.not.stringContaining('not judged'),
    })
  },
)

test.each(['once', 'once --clients 0'])('a scenario without clients is checked: %s', (args) => {
  expect(check(args).stdout).toMatch(/^PASS once every behaviour of 1 server, 0 clients, 0 operations\n/)
})

test('a search that a bound has cut does not claim every behaviour', () => {
  expect(check('growing').stdout).toMatch(/^PASS growing no violation up to depth 1 [^]*cut by +--timeouts\n/)
})

test('--timeouts unlimited keeps no counter in the state', () => {
  const statesWith = (timeouts: string) => JSON.parse(check(`idle --timeouts ${timeouts} --json`).stdout).states
  expect([statesWith('9'), statesWith('unlimited')]).toEqual([10, 1])
})

test('a search that nears the limit of the heap ends as unknown, with its results so far', () => {
  const { status, stdout } = check('growing --timeouts 1000000 --depth 1000000 --json', {
    NODE_OPTIONS: '--max-old-space-size=100',
  })
  const { cutBy, completeDepth } = JSON.parse(stdout)
  expect([status, cutBy]).toEqual([2, ['memory']])
  expect(completeDepth).toBeGreaterThan(100)
})
