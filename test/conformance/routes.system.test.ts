/** Sends the same generated requests to the routes of a simulated node and of a real one. */
import { request as httpRequest } from 'node:http'
import { text } from 'node:stream/consumers'
import * as fc from 'fast-check'
import { expect, onTestFinished, test } from 'vitest'
import { z } from 'zod'
import { replicated } from '../../nodes/replicated/replicated.ts'
import { defineSystem } from '../../nodes/system/define-system.ts'
import { type HttpRequest, type HttpResponse, json } from '../../nodes/system/http/messages.ts'
import { respondNow, type Route, route } from '../../nodes/system/http/route.ts'
import { SystemNode } from '../../nodes/system/system-node.ts'
import type { System } from '../../nodes/system/system.ts'
import { writeDisk } from '../../runtime/host/data/disk-image.ts'
import { hostMachine } from '../../runtime/host/host-machine.ts'
import { HttpEdge } from '../../runtime/http/http-edge.ts'
import { edgeOf, HTTP_SERVICE } from '../../runtime/http/routes-edge.ts'
import type { AnyMachine } from '../../sim/machine/machine.ts'
import { World } from '../../sim/world.ts'
import { sized } from '../support/extended.ts'
import { reservePorts } from '../support/ports.ts'
import { temporaryFolder } from '../support/temp-folder.ts'

const value = { body: z.strictObject({ value: z.json() }), maxBodyBytes: 200 }
const tenant = { headers: z.object({ 'x-tenant': z.string().max(8).optional() }) }
const paged = { query: z.object({ limit: z.coerce.number().int().default(1) }) }
const routes: readonly Route<{ key: string; write?: string }>[] = [
  route('PUT /items/:id', { ...value, ...tenant }, ({ params, headers, body }) => ({
    key: params.id,
    write: JSON.stringify([headers, body]),
  })),
  route('PATCH /items/:id', value, ({ params, body }) => ({ key: params.id, write: JSON.stringify(body) })),
  route('GET /items/:id', paged, ({ params, query }) => ({ key: params.id.repeat(query.limit === 2 ? 2 : 1) })),
  route('DELETE /items/:id', {}, () => respondNow({ status: 204, headers: { 'X-Gone': 'yes' }, body: 'dropped' })),
  route('POST /items/:id/touch', {}, () => respondNow({ status: 503, body: 'é🐦' })),
]

const echo = defineSystem({
  name: 'echo',
  protocol: { ask: { transport: 'local' } },
  roles: {
    server: {
      count: 1,
      machine: () => ({ start: () => ({}), onMessage: (_state, ctx, from, message) => ctx.send(from, message) }),
      http: {
        routes,
        request: ({ id, question }) => ({ type: 'ask', id, question }),
        response: ({ question }) => json(200, question),
      },
    },
  },
})

const store = replicated({
  command: z.object({ key: z.string().max(20), write: z.string().optional() }),
  answer: z.string().nullable(),
  empty: () => new Map<string, string>(),
  readOnly: ({ write }) => write === undefined,
  apply: (data, { key, write }) => {
    const found = data.get(key) ?? null
    if (write !== undefined) data.set(key, write)
    return found
  },
})
const replicatedStore = defineSystem({
  name: 'store',
  roles: { server: store.role({ count: 1, routes, respond: (found) => json(found === null ? 404 : 200, found) }) },
})

const { constantFrom, oneof, option, record, tuple } = fc
const often = <Value>(arbitrary: fc.Arbitrary<Value>) => ({ arbitrary, weight: 5 })
const rarely = <Value>(arbitrary: fc.Arbitrary<Value>) => ({ arbitrary, weight: 1 })
const encoded = fc.string({ unit: 'grapheme', maxLength: 30 }).map(encodeURIComponent)
const oddSegment = constantFrom('', '.', '..', '%2e%2e', '%', '%ff', 'a%2Fb', 'a+b', '__proto__', 'a;b', 'a\\b')
const segment = oneof(often(constantFrom('a', 'b')), rarely(encoded), rarely(oddSegment))
const oddQuery = constantFrom('?', '?limit=2', '?limit=x', '?limit=1&limit=2', '?%=1', '?__proto__=1', '?a=b=c', '#a')
const path = tuple(
  oneof(often(fc.constant('/items/')), rarely(constantFrom('/', '//items/', '/Items/'))),
  segment,
  oneof(often(fc.constant('')), rarely(constantFrom('/touch', '/', '/other'))),
  oneof(often(fc.constant('')), rarely(oddQuery)),
).map((parts) => parts.join(''))
const oddBody = constantFrom('', '{', '[]', 'null', '\uFEFF{"value":1}', '{"value":"\\ud800"}', '{"__proto__":{}}')
const bigBody = constantFrom(`{"value":"${'é'.repeat(100)}"}`, `{"value":${'['.repeat(40)}${']'.repeat(40)}}`)
const body = oneof(
  often(fc.jsonValue({ maxDepth: 2 }).map((inner) => JSON.stringify({ value: inner }))),
  rarely(oddBody),
  rarely(bigBody),
)
const headers = option(
  fc.dictionary(constantFrom('X-Tenant', 'x-other', 'content-type'), constantFrom('a', '', ' b ', 'longer than eight')),
  { nil: {}, freq: 2 },
)
const requests = oneof(
  often(record({ method: constantFrom('PUT', 'PATCH'), path, headers, body })),
  often(record({ method: constantFrom('GET', 'HEAD', 'DELETE', 'POST', 'OPTIONS', 'PUT'), path, headers })),
  rarely(record({ method: constantFrom('GET', 'POST', 'DELETE'), path, headers, body })),
)

function nodeOf(system: System) {
  const node = new SystemNode(system, { parameters: {}, servers: ['n1'] }, 'n1')
  return { node, disk: node.role.firstDisk?.('n1') ?? new Map() }
}

function simulate(system: System, sent: readonly HttpRequest[]): readonly HttpResponse[] {
  const { node, disk } = nodeOf(system)
  const client = (): AnyMachine => ({
    start: (ctx) => {
      ctx.send('n1', { type: 'http/request', id: 0, request: sent[0] })
      return []
    },
    onMessage: (responses: HttpResponse[], ctx, _from, { response }) => {
      const id = responses.push(response)
      if (id < sent.length) ctx.send('n1', { type: 'http/request', id, request: sent[id] })
    },
  })
  const nodes = [
    { id: 'n1', role: 'server', machine: () => node.machine(), disk },
    { id: 'c1', role: 'client', machine: client },
  ]
  const world = new World({ seed: 1, protocol: node.protocol, wire: true, nodes })
  const responses = () => (world.state('c1') ?? []) as HttpResponse[]
  world.run(1_000 * sent.length, () => responses().length === sent.length)
  expect(world.findings).toEqual([])
  return responses()
}

async function serve(system: System): Promise<(request: HttpRequest) => Promise<HttpResponse>> {
  const { node, disk } = nodeOf(system)
  const [port] = await reservePorts(1)
  const listen = { host: '127.0.0.1', port: port! }
  const dataDirectory = temporaryFolder()
  writeDisk(dataDirectory, disk)
  const services = { [HTTP_SERVICE]: new HttpEdge({ ...edgeOf(node.http()!), listen }) }
  const code = { machine: () => node.machine(), protocol: node.protocol }
  const hosted = await hostMachine({ self: 'n1', ...code, dataDirectory, services })
  onTestFinished(async () => void (await hosted.kill()))
  return ({ body: sent = '', ...head }) =>
    new Promise((resolve, reject) => {
      const withLength = { ...head.headers, 'content-length': Buffer.byteLength(sent) }
      const request = httpRequest({ ...listen, ...head, headers: withLength }, async (response) => {
        resolve({ status: response.statusCode!, headers: response.headers as never, body: await text(response) })
      })
      request.on('error', reject).end(sent)
    })
}

/** What the HTTP server adds to every response. */
const OF_TRANSPORT = /^(?:date|connection|keep-alive|content-length|transfer-encoding|x-content-type-options)$/

function essenceOf({ status, headers: all = {}, body: content }: HttpResponse) {
  return {
    status,
    headers: Object.fromEntries(Object.entries(all).filter(([name]) => !OF_TRANSPORT.test(name))),
    content,
  }
}

test.each([echo, replicatedStore])(
  'the simulated and the real routes of $name answer alike',
  async (system) => {
    const sent = await fc.sample(requests, { seed: 1, numRuns: sized(500, 10_000) })
    const simulated = simulate(system, sent)
    const ask = await serve(system)
    for (const [place, request] of sent.entries())
      expect({ request, ...essenceOf(await ask(request)) }).toEqual({ request, ...essenceOf(simulated[place]!) })
    expect(new Set(simulated.map(({ status }) => status))).toEqual(new Set([200, 204, 400, 404, 405, 413, 503]))
  },
  600_000,
)
