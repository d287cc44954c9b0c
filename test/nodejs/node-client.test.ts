import assert from 'node:assert'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { defineScenario } from '../../explore/scenario/define-scenario.ts'
import { SweepMerge, sweepSeeds, type SweepTotals } from '../../explore/sweep/sweep.ts'
import { outsidePromises } from '../../nodejs/host/microtasks.ts'
import { nodeClient, type NodeClientWork } from '../../nodejs/node-client.ts'
import { nodeProgram } from '../../nodejs/node-program.ts'
import { project } from './support/programs.ts'

const IDLE = 'setInterval(() => {}, 1000)'
const NEVER_STARTS = `console.error('DATABASE_URL is not set'); process.exit(1)`

/** One run without faults. A client that is given as text runs from its own file. */
async function sweep(client: NodeClientWork | string, server = IDLE): Promise<SweepTotals> {
  const folder = project({ 'server.js': server, 'client.js': String(client) })
  const scenario = defineScenario({
    name: 'service',
    about: '',
    protocol: {},
    defaults: { nodes: 1, clients: 1, operations: 5, durationMs: 2000 },
    server: () => nodeProgram(join(folder, 'server.js')),
    client: nodeClient(typeof client === 'string' ? join(folder, 'client.js') : client, { timeoutMs: 200 }),
    operation: () => ({ action: 'get' }),
    properties: [],
    faults: { kinds: [] },
  })
  const merge = new SweepMerge(scenario, scenario.defaults)
  merge.add(await outsidePromises(() => sweepSeeds(scenario, { settings: scenario.defaults }, 1, 1)))
  return merge.totals()
}

const once =
  (work: () => unknown): NodeClientWork =>
  async ({ id }) =>
    id === 1 ? await work() : null

test.each<[string, () => unknown, string]>([
  ['a failed expect', () => expect('wrong').toBe('right'), `expected 'wrong' to be 'right'`],
  ['a failed assert', () => assert.fail('two winners'), 'two winners'],
  ['a TypeError', () => /right/.exec('wrong')![0], 'TypeError'],
  ['a response that is not JSON', () => JSON.parse('<html>'), 'SyntaxError'],
  ['a wrapped bug', () => Promise.reject(new Error('retry failed', { cause: new RangeError('index') })), 'RangeError'],
  [
    'an assertion after the timeout',
    async () => {
      await new Promise((resolve) => void setTimeout(resolve, 300))
      assert.fail('too late')
    },
    'too late',
  ],
])('%s fails the run with its message and line', async (_what, work, message) => {
  const [failure] = (await sweep(once(work))).failures
  expect(failure?.violation.summary).toContain(message)
  expect(failure?.violation.summary).toMatch(/node-client\.test\.ts:\d+/)
})

test.each([
  ['a misspelt name', 'bdoy', /ReferenceError.*client\.js:2/],
  ['a failed assert', `(await import('node:assert')).ok(false, 'no')`, /AssertionError.*client\.js:2/],
  ['an unsupported API', `(await import('node:repl')).start()`, /repl.*client\.js:2/],
])('%s in a client module fails the run with the file and line', async (_what, code, summary) => {
  const [failure] = (await sweep(`export default async ({ id }) => {\n if (id === 1) ${code} }`)).failures
  expect(failure?.violation.summary).toMatch(summary)
})

test.each<[string, () => unknown, string]>([
  ['a network error', () => fetch('http://n1:3000/'), 'ECONNREFUSED'],
  ['a timeout', () => new Promise(() => {}), 'no response within 200 ms'],
  ['a truncated response', () => JSON.parse('{"a":1'), 'JSON'],
  ['a deliberate error', () => Promise.reject(new Error('status 503')), 'status 503'],
])(
  '%s gives the operation an unknown outcome, and the sweep too if no fault explains it',
  async (_what, work, message) => {
    expect(await sweep(once(work))).toMatchObject({
      verdict: 'unknown',
      operations: { ok: 4, info: 1 },
      reason: expect.stringContaining(message),
    })
  },
)

test.each<[string, NodeClientWork, string]>([
  ['needs it', () => fetch('http://n1:3000/'), 'ECONNREFUSED'],
  ['does not need it', async () => null, 'n1 does not stay up'],
])('a service that never starts is reported when the client %s', async (_what, client, message) => {
  const { verdict, reason } = await sweep(client, NEVER_STARTS)
  expect(verdict).toBe('unknown')
  expect(reason).toContain('exit code 1, last output: DATABASE_URL is not set (seed 0x1)')
  expect(reason).toContain(message)
})

test('a service that does not compile fails the run, even if the client does not need it', async () => {
  const [failure] = (await sweep(async () => null, '\nconst = 1')).failures
  expect(failure?.violation.summary).toMatch(/server\.js:2/)
})
