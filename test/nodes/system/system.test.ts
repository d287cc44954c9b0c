import { describe, expect, test } from 'vitest'
import { z } from 'zod'
import { replicated } from '../../../nodes/replicated/replicated.ts'
import { defineSystem } from '../../../nodes/system/define-system.ts'
import { json } from '../../../nodes/system/http/messages.ts'
import { route } from '../../../nodes/system/http/route.ts'
import { listNodes, SystemNode } from '../../../nodes/system/system-node.ts'
import type { System } from '../../../nodes/system/system.ts'
import type { AnyMachine, Tagged } from '../../../sim/machine/machine.ts'
import { World } from '../../../sim/world.ts'

const idle = { count: 1, machine: (): AnyMachine => ({ start: () => ({}), onMessage: () => undefined }) }
const counter = replicated({
  command: z.strictObject({ add: z.int().max(9) }),
  answer: z.object({ total: z.int(), nowMs: z.number() }),
  empty: () => ({ total: 0 }),
  apply: (data, { add }, { nowMs }) => ({ total: (data.total += add), nowMs }),
})

/** A machine that sends these messages as it starts, and keeps what it gets. */
const sender =
  (to: string, ...messages: (Tagged & Record<string, unknown>)[]) =>
  (): AnyMachine => ({
    start: (ctx) => {
      for (const message of messages) ctx.send(to, message)
      return { got: [] }
    },
    onMessage: ({ got }, _ctx, _from, message) => void got.push(message),
  })

function worldOf(system: System, others: Record<string, () => AnyMachine> = {}) {
  const ids = listNodes(system, {})
  const plan = { parameters: {}, servers: Object.values(ids)[0]!, others: ids }
  const members = Object.values(ids).flatMap((own) => own.map((id) => new SystemNode(system, plan, id)))
  const nodes = [
    ...members.map((node) => {
      const { id } = node.setup
      return { id, role: node.roleName, machine: () => node.machine(), disk: node.role.firstDisk?.(id) ?? new Map() }
    }),
    ...Object.entries(others).map(([id, machine]) => ({ id, role: 'other', machine })),
  ]
  const network = { latencyMs: [1, 1], loss: 0, duplication: 0 } as const
  const world = new World({ seed: 1, protocol: members[0]!.protocol, wire: true, network, nodes })
  return { world, gotBy: (id: string) => (world.state(id) as { readonly got: readonly unknown[] }).got }
}

describe('defineSystem', () => {
  test('names the nodes after their roles, except those of the first', () => {
    const system = defineSystem({ name: 'a', roles: { store: idle, worker: { ...idle, count: 2 } } })
    expect(listNodes(system, {}, 2)).toEqual({ store: ['n1', 'n2'], worker: ['worker1', 'worker2'] })
  })

  test.each([
    [{ name: 'My Queue' }, 'lower-case letters'],
    [{ roles: {} }, 'a system needs a role'],
    [{ roles: { a: idle, worker2: idle } }, 'rename "worker2"'],
    [{ roles: { a: idle, client: idle } }, 'rename the role "client"'],
    [{ outside: { a: () => ({ url: 'http://a' }) } }, 'both a role and an outside service'],
    [{ roles: { a: idle, b: counter.role({ count: 3 }) } }, 'only the first role can be replicated'],
  ])('refuses %j', (mistake, words) => {
    expect(() => defineSystem({ name: 'a', roles: { a: idle }, ...mistake })).toThrow(words)
  })

  test('refuses a route that would record a credential', () => {
    const headers = z.object({ authorization: z.string() })
    expect(() => route('GET /', { headers }, () => null)).toThrow('would reach recordings')
  })
})

test('a call to a misspelt name lists the names', () => {
  const worker = { count: 1, machine: sender('counters', { type: 'propose', command: { add: 1 } }) }
  const { world } = worldOf(defineSystem({ name: 'a', roles: { counter: counter.role({ count: 1 }), worker } }))
  world.run(10)
  expect(world.findings[0]!.summary).toMatch(/sent to counters, which is no replicated role .* There are: counter/)
})

describe('a call to an outside service', () => {
  const request = { method: 'POST', path: '/a' }
  const response = { status: 500, headers: { etag: '1', 'set-cookie': 'a' }, body: 'no' }

  test.each([
    [request, { type: 'http/response', response }, { outcome: 'ok', answer: { ...response, headers: { etag: '1' } } }],
    [request, { type: 'http/error', code: 'ECONNREFUSED' }, { outcome: 'failed', reason: 'ECONNREFUSED' }],
    [request, { type: 'http/error', code: 'ECONNRESET' }, { outcome: 'unknown', reason: 'ECONNRESET' }],
    [request, undefined, { outcome: 'unknown', reason: 'no answer in time' }],
    [{ ...request, path: '/a/../b' }, undefined, { outcome: 'refused', reason: expect.stringContaining('segment') }],
    [{ ...request, headers: { a: '\n' } }, undefined, { outcome: 'refused', reason: expect.any(String) }],
  ])('for %j, answered with %j, ends once as %j', (sent, reply, outcome) => {
    const system = defineSystem({
      name: 'caller',
      outside: { bank: () => ({ url: 'http://bank', responseHeaders: ['etag'] }) },
      roles: { caller: { count: 1, machine: sender('bank', { type: 'fetch', request: sent, tag: 7 }) } },
    })
    const bank = (): AnyMachine => ({
      start: () => ({}),
      onMessage: (_state, ctx, from, { id }) => reply && ctx.send(from, { ...reply, id }),
    })
    const { world, gotBy } = worldOf(system, { bank })
    world.run(30_000)
    expect(gotBy('n1')).toEqual([{ type: 'fetched', tag: 7, ...outcome }])
  })
})

describe('a replicated role', () => {
  const propose = (add: number) => ({ type: 'propose', command: { add }, tag: add })
  const routes = [route('POST /:add', {}, ({ params }) => ({ add: Number(params.add) }))]
  const post = (id: number, path: string) => ({ type: 'http/request', id, request: { method: 'POST', path } })

  test('applies a proposal with the time of the log, and refuses one that breaks the schema', () => {
    const worker = { count: 1, machine: sender('counter', propose(10), propose(2)) }
    const { world, gotBy } = worldOf(
      defineSystem({ name: 'a', roles: { counter: counter.role({ count: 3 }), worker } }),
    )
    world.run(5_000)
    expect(gotBy('worker1')).toMatchObject([
      { type: 'proposed', tag: 10, outcome: 'refused' },
      { type: 'proposed', tag: 2, outcome: 'ok', answer: { total: 2, nowMs: expect.any(Number) } },
    ])
  })

  test('answers 400 to a command that its followers would refuse, and goes on', () => {
    const role = counter.role({ count: 3, routes, respond: ({ total }) => json(200, total) })
    const c1 = sender('n2', post(1, '/10'), post(2, '/3'))
    const { world, gotBy } = worldOf(defineSystem({ name: 'a', roles: { role } }), { c1 })
    world.run(5_000)
    expect(gotBy('c1')).toMatchObject([{ response: { status: 400 } }, { response: { status: 200, body: '3\n' } }])
    expect(world.findings).toEqual([])
  })

  test("does not take a client's body for a response", () => {
    const passing = [route('POST /', { body: z.looseObject({ add: z.int() }) }, ({ body }) => body)]
    const request = { method: 'POST', path: '/', body: '{"add":1,"$response":{"status":0}}' }
    const system = defineSystem({ name: 'a', roles: { role: counter.role({ count: 1, routes: passing }) } })
    const { world, gotBy } = worldOf(system, { c1: sender('n1', { type: 'http/request', id: 1, request }) })
    world.run(5_000)
    expect(world.findings).toEqual([])
    expect(gotBy('c1')).toMatchObject([{ response: { status: 400 } }])
  })

  test('answers 503 while it has no majority', () => {
    const system = defineSystem({ name: 'a', roles: { role: counter.role({ count: 3, routes }) } })
    const { world, gotBy } = worldOf(system, { c1: sender('n1', post(1, '/3')) })
    world.rule(({ from, to }) => (from === 'c1' || to === 'c1' ? 'pass' : 'drop'))
    world.run(15_000)
    expect(gotBy('c1')).toMatchObject([{ response: { status: 503 } }])
  })
})
