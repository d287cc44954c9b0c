import { expect, test } from 'vitest'
import * as petrel from '../../index.ts'
import { failureReport } from '../../reports/failure/failure.ts'
import { storyOf } from '../../reports/failure/story.ts'
import { PLAIN } from '../../reports/text/style.ts'
import { simulation } from '../../runner/testing/index.ts'
import { simulate } from '../../runner/vitest/simulate.ts'
import { sized } from '../support/extended.ts'
import { define, sweep } from './support.ts'
import { createGranter, work } from '../../bench/async/project/lease.mjs'
import { todoScenario } from '../../bench/async/project/todo-roles.mjs'
import { useTemporaryReports } from '../service-checks/script/support.ts'

useTemporaryReports()

const { role } = petrel
const reportOf = ({ failures }) => failureReport(storyOf(failures[0]), PLAIN)

test.each([
  ['does not resend', 'a value of add is missing upstream'],
  ['checks before the lock', 'a value of add is repeated'],
  ['acknowledges early', 'a value of add is lost'],
])('a default sweep finds a system that %s, and shrinks it to one device', async (flaw, shape) => {
  const [{ violation, shrunk }] = (await sweep(todoScenario(petrel, flaw), 100)).failures
  expect(violation.shape).toBe(shape)
  expect(shrunk.plan.settings.nodes).toBe(2)
  expect(shrunk.plan.calmAtMs).toBeLessThan(3000)
})

test('a repeated order shrinks to one action and one lost response within 20 replays', async () => {
  const shop = role({
    start(node) {
      const orders = []
      node.serve(async (request) => Response.json(orders.push(await request.text())))
      return orders
    },
    read: (orders) => orders,
  })
  const post = (body) => fetch('http://shop/orders', { method: 'POST', body })
  const order = (id) => post(id).catch(() => post(id))
  const customer = role({ start: () => ({}), actions: { order: (_, draw) => order(draw.unique()) } })
  const scenario = define(
    { shop, customer },
    { actions: 30, exactlyOnce: (orders) => orders, gateway: false, maxSilenceMs: false },
  )
  for (const seed of [1, 20, 40, 60]) {
    const [{ shrunk }] = (await simulate(scenario, { seed, runs: 50 }, 'test')).failures
    expect(shrunk.plan.faults).toMatchObject([{ kind: 'stream-reset', aim: { name: 'POST /orders' } }])
    expect(shrunk.plan.operations).toHaveLength(1)
    expect(shrunk.replays).toBeLessThanOrEqual(20)
  }
})

test('the correct system passes all three passes', async () => {
  const summary = await sweep(todoScenario(petrel), sized(100, 1000))
  expect(summary).toMatchObject({ verdict: 'ok', passes: [{ unknown: 0 }, { unknown: 0 }, { unknown: 0 }] })
})

test('the first screen has the action, the values, the fault, and the messages with their lines', async () => {
  const options = { runs: 100, nemesis: ['stream-reset'] }
  const report = reportOf(await simulate(todoScenario(petrel, 'does not resend'), options, 'test'))
  const screen = report.split('\n').slice(0, 24).join('\n')
  expect(screen).toMatch(/ACTIONS.*\n.*device\d add\("v\d"\) +-> device\d = \["v\d"\]; server = \[\]/)
  expect(screen).toMatch(/connection reset[^]*connects again[^]*\{"type":"state","items":\[\]\}/)
  expect(screen).toMatch(/todo\.mjs:\d+/)
})

test('a report has whole payloads and decoded bytes, but no secrets', async () => {
  const send = (state) => {
    state.value = { password: 'hunter2hunter2' }
    state.socket?.send(Uint8Array.of(200, 201))
    state.socket?.send({ text: `${'long '.repeat(200)}ending`, ...state.value })
  }
  const start = (node) => new Promise((resolve) => node.mesh((socket) => resolve({ socket })))
  const peer = role({ count: 2, start, actions: { send }, read: ({ value }) => value })
  const report = reportOf(
    await sweep(define({ peer }, { actions: 1, faults: { kinds: [] }, decode: ([first]) => ({ first }) })),
  )
  expect(report).toContain('{"first":200}')
  expect(report).toContain('ending')
  expect(report).not.toContain('hunter2')
})

test.each([
  [true, 'violated'],
  [false, 'ok'],
])('async nodes that count a lease from its reply: %s', async (isLate, verdict) => {
  const server = role({
    start(node) {
      const grant = createGranter()
      node.serve(() => Response.json(grant()))
    },
  })
  const worker = role({
    count: 2,
    start: (node) => void work('http://server', isLate, (number) => node.note('step', number)),
  })
  const fenced = (_objects, notes) => notes.length < 2 || notes.at(-1).detail > notes.at(-2).detail
  const scenario = define(
    { server, worker },
    { actions: 0, always: { fenced }, faults: { kinds: ['pause'] }, longOutages: false },
  )
  expect((await simulate(scenario, { runs: 40, strategy: 'messages' }, 'test')).verdict).toBe(verdict)
})

test.each([
  [true, 'violated'],
  [false, 'ok'],
])('programs that count a lease from its reply: %s', async (isLate, verdict) => {
  const check = (_view, seen, { output }) => {
    const number = Number(output.at(-1) ?? 0)
    if (number > 0 && !seen.includes(number)) seen.push(number)
    return seen.at(-1) < seen.at(-2) ? 'a step under an old lease' : undefined
  }
  const scenario = petrel.defineScenario({
    name: 'lease',
    defaults: { nodes: 3, clients: 0 },
    server: () => petrel.nodeProgram('./systems/lease-program.mjs', { env: { LATE: `${isLate}` } }),
    properties: [petrel.always('fenced', check, () => [])],
    faults: { kinds: ['pause'] },
  })
  expect((await simulate(scenario, { runs: 40, strategy: 'messages' }, 'test')).verdict).toBe(verdict)
})

test('simulation() resets a connection during a slow write', async () => {
  const check = (FLAW) => {
    const services = {
      server: { run: './systems/todo-server.mjs', env: { FLAW } },
      device: { run: './systems/todo-device.mjs' },
    }
    return simulation({ services, runs: 25, onSummary: () => {} }, async (sim) => {
      await sim.sleep('1s')
      await sim.withFaults(['network'], async () => {
        await fetch('http://device:3000/milk', { method: 'POST' }).catch(() => {})
        await sim.sleep('1s')
      })
      await sim.sleep('5s')
      expect(await (await fetch('http://device:3000')).json()).not.toEqual(['milk', 'milk'])
    })
  }
  await expect(check('checks before the lock')).rejects.toThrow('during a slow write')
  await check('')
})

test('a simulation() without services points to async nodes', async () => {
  const summaries = []
  const options = { runs: 2, onSummary: (summary) => summaries.push(summary) }
  await simulation(options, (sim) => sim.sleep('1s'))
  expect(summaries[0].notes).toEqual([expect.stringMatching(/No fault was possible.*defineAsyncScenario/)])
  await expect(simulation(options, (sim) => sim.withFaults(() => sim.sleep('1s')))).rejects.toThrow(
    'defineAsyncScenario',
  )
  await expect(simulation(options, (sim) => sim.partition('a', 'b'))).rejects.toThrow('defineAsyncScenario')
})
