import { join } from 'node:path'
import { expect, test } from 'vitest'
import { type MaelstromSettings, maelstromWith } from '../../../scenarios/maelstrom/maelstrom.ts'
import { maelstromProgram } from '../../../nodejs/maelstrom/wire.ts'
import { outsidePromises } from '../../../nodejs/host/microtasks.ts'
import { specOf } from '../../../nodejs/program-options.ts'
import { executeRun, planRun, type RunPlan, type RunResult } from '../../../index.ts'
import { project } from '../support/programs.ts'

/** One node that runs this program, under the workload `echo`. */
async function run(
  source: string,
  change: Partial<RunPlan> = {},
  settings: Partial<MaelstromSettings> = {},
): Promise<RunResult> {
  const file = join(project({ 'server.js': source }), 'server.js')
  const scenario = maelstromWith({
    name: 'wire',
    workload: 'echo',
    node: (node) => maelstromProgram(specOf(file, {}, new Error('called')), node),
    defaults: { operations: 20, ...settings },
  })
  const plan = planRun(scenario, 1, scenario.defaults, { nemesis: [] })
  return await outsidePromises(() => executeRun(scenario, { ...plan, ...change }, { trace: true }))
}

const ECHO = `
  import { createInterface } from 'node:readline'
  const say = (message) => console.log(JSON.stringify(message))
  for await (const line of createInterface({ input: process.stdin })) {
    const { src, dest, body } = JSON.parse(line)
    say({ src: dest, dest: src, body: { ...body, type: body.type + '_ok', in_reply_to: body.msg_id } })
  }`

test('a program receives init first, as one JSON line', async () => {
  const { verdict, trace } = await run(
    `process.stdin.on('data', (text) => console.error(String(text).trim()))\n${ECHO}`,
  )
  expect(verdict).toBe('ok')
  const [first] = trace!.events.flatMap(({ notes }) => notes.map(({ event }) => event))
  expect(JSON.parse(first!)).toEqual({
    id: 0,
    src: 'c0',
    dest: 'n0',
    body: { type: 'init', msg_id: 1, node_id: 'n0', node_ids: ['n0'] },
  })
})

test('a restarted program receives init again', async () => {
  const { verdict, operations } = await run(ECHO, {
    faults: [{ id: 1, kind: 'kill', node: 'n0', atMs: 3000, restartAfterMs: 1000 }],
  })
  expect(verdict).toBe('ok')
  expect(operations.ok).toBeGreaterThan(15)
})

test('clients and faults wait for the slowest node to initialize', async () => {
  const slow = ECHO.replace(
    'say({',
    `if (body.node_id === 'n1') await new Promise((done) => setTimeout(done, 9000))\nsay({`,
  )
  const result = await run(slow, {}, { nodes: 2, partitionIntervalMs: 1000 })
  expect(result).toMatchObject({ verdict: 'ok', operations: { ok: 20 } })
  expect(result.history[0]!.invokedAtMs).toBeGreaterThan(9000)
  expect(result.faultsOfMoments[0]!.atMs).toBeGreaterThan(9000)
})

test.each([
  ['constant', 100, 101],
  ['uniform', 180, 201],
  ['exponential', 250, 500],
] as const)(
  'a forwarded request keeps its sender, and its latency follows the %s distribution',
  async (latencyDistribution, above, below) => {
    const proxy = ECHO.replace('say({', `if (body.echo && dest === 'n0') say({ src, dest: 'n1', body })\nelse say({`)
    const settings = { nodes: 2, clients: 1, operations: 100, latencyMs: 100, latencyDistribution }
    const { history, metrics } = await run(proxy, {}, settings)
    expect(metrics).toEqual({ 'ok-fraction': 1, 'server-msgs-per-op': 1 })
    const latencies = history.map(({ invokedAtMs, returnedAtMs }) => returnedAtMs - invokedAtMs)
    expect(Math.abs(latencies.reduce((sum, ms) => sum + ms) / 100 - 100)).toBeLessThan(25)
    expect(Math.max(...latencies)).toBeGreaterThan(above)
    expect(Math.max(...latencies)).toBeLessThan(below)
  },
)

test.each([
  ['prints plain text', `console.log('listening')`, 'printed "listening", which is not JSON'],
  ['leaves out the body', `console.log('{"src":"n0","dest":"c1"}')`, 'an object as "body"'],
  ['uses the wrong src', `console.log('{"src":"n7","dest":"c1","body":{}}')`, 'must be its own name, "n0"'],
  ['adds a field', `console.log('{"src":"n0","dest":"c1","body":{},"type":1}')`, '"type" outside its "body"'],
  ['omits the newline', `process.stdout.write('{}')`, 'End each message with a newline'],
  ['exits', `process.stdin.once('data', () => process.exit())`, 'ended with exit code 0'],
  ['throws', `process.stdin.once('data', () => bdoy)`, 'ReferenceError: bdoy is not defined, at '],
  ['fails to load', `bdoy`, 'server.js:1:'],
  ['never answers', `process.stdin.resume()`, 'has not answered "init" within 10000 ms'],
  [
    'replies with the wrong type',
    ECHO.replace(`+ '_ok'`, `+ (body.echo ? '_okay' : '_ok')`),
    'its type must be "echo_ok"',
  ],
])('explains the error in a program that %s', async (_what, source, words) => {
  const { violations } = await run(source)
  expect(violations[0]?.summary).toContain(words)
})

test.each([
  ['the workload', 0, 500, 5],
  ['an extended recovery phase', 9000, 7500, 7],
])('an endless message loop during %s ends the run without a verdict', async (_, initMs, loopMs, thousands) => {
  const source = `
    import { createInterface } from 'node:readline'
    const send = (dest, body) => console.log(JSON.stringify({ src: 'n0', dest, body }))
    setTimeout(() => send('n0', { type: 'first' }), ${loopMs})
    createInterface({ input: process.stdin }).on('line', (line) => {
      const { src, body } = JSON.parse(line)
      if (src === 'n0') for (let copy = 0; copy < 100; copy++) send(src, { type: 'gossip' })
      else setTimeout(() => send(src, { ...body, type: body.type + '_ok', in_reply_to: body.msg_id }), ${initMs})
    })`
  const { verdict, reason, extendedToMs } = await run(source, {}, { operations: 2, timeLimitMs: 1000 })
  expect(verdict).toBe('unknown')
  expect(reason).toMatch(
    new RegExp(`limit of ${thousands}\\d{3} messages between nodes. The most frequent type was "gossip"`),
  )
  expect(extendedToMs !== undefined).toBe(initMs > 0)
})
