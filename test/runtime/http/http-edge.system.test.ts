import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { request } from 'node:http'
import { describe, expect, test } from 'vitest'
import { z } from 'zod'
import { HttpEdge, type HttpEdgeOptions } from '../../../runtime/http/http-edge.ts'
import type { HttpAnswer, HttpRoute } from '../../../runtime/http/routes.ts'
import { sharedPort, type SharedPortLimits } from '../../../runtime/http/shared-port.ts'
import type { HostedMachine } from '../../../runtime/host/host-machine.ts'
import type { Address, AnyMachine, Context } from '../../../sim/machine/machine.ts'
import { protocol } from '../../../sim/machine/protocol.ts'
import { hosted, until } from '../host/support/hosted.ts'

type Message =
  | { readonly type: 'put'; readonly id: number; readonly key: string; readonly bytes: Uint8Array }
  | { readonly type: 'get'; readonly id: number; readonly key: string }
  | { readonly type: 'add'; readonly id: number; readonly name: string; readonly weight: number }
  | { readonly type: 'answer'; readonly id: number; readonly status: number; readonly body: unknown }

const messages = protocol<Message>({
  put: { transport: 'stream' },
  get: { transport: 'stream' },
  add: { transport: 'stream' },
  answer: { transport: 'stream' },
})

/** The same protocol, but any client may send `put`. */
const openMessages = protocol<Message>({ ...messages, put: { transport: 'stream', open: true } })

/** Stores bytes by key. Never responds to a request for the key `nothing`. */
const byteStore: AnyMachine = {
  start: () => new Map<string, Uint8Array>(),
  onMessage: (state: Map<string, Uint8Array>, ctx: Context<Message>, from: string, message: Message) => {
    const answer = (status: number, body: unknown): void =>
      ctx.send(from, { type: 'answer', id: message.id, status, body })
    if (message.type === 'put') {
      state.set(message.key, message.bytes)
      answer(200, undefined)
    } else if (message.type === 'add') answer(200, { name: message.name, weight: message.weight })
    else if (message.type === 'get' && message.key !== 'nothing') {
      const found = state.get(message.key)
      answer(found === undefined ? 404 : 200, found ?? { error: 'no such key' })
    }
  },
}

const options: HttpEdgeOptions = {
  listen: { host: '127.0.0.1', port: 0 },
  pages: { '/': { contentType: 'text/html; charset=utf-8', content: '<h1>keys</h1>' } },
  routes: [
    {
      method: 'PUT',
      path: '/keys/:key',
      body: 'bytes',
      ask: ({ id, parameters, body }) => ({ type: 'put', id, key: parameters['key']!, bytes: body as Uint8Array }),
    },
    { method: 'GET', path: '/keys/:key', ask: ({ id, parameters }) => ({ type: 'get', id, key: parameters['key']! }) },
    {
      method: 'POST',
      path: '/nodes',
      body: z.strictObject({ name: z.string(), weight: z.int().positive() }),
      ask: ({ id, body }) => ({ type: 'add', id, ...(body as { name: string; weight: number }) }),
    },
    { method: 'DELETE', path: '/nodes', ask: () => ({ status: 403, body: { error: 'not here' } }) as HttpAnswer },
  ],
  answer: (message) => {
    const { id, status, body } = message as Extract<Message, { type: 'answer' }>
    return { id, answer: { status, body } }
  },
}

/** Starts a node behind an HTTP edge and returns its URL. */
async function edge(limits: HttpEdgeOptions['limits'] = {}, routes = options.routes): Promise<string> {
  const http = new HttpEdge({ ...options, limits, routes })
  await hosted('n1', {}, { machine: () => byteStore, protocol: messages, services: { http } })
  return `http://127.0.0.1:${http.address!.port}`
}

const errorOf = async (response: Response): Promise<unknown> => [response.status, await response.json()]

describe('an HTTP edge', () => {
  test('converts requests to messages, and messages to responses', async () => {
    const url = await edge()
    const key = encodeURIComponent('κλειδί/𝄞')
    const value = new Uint8Array(100_000).map((_, index) => index)
    expect((await fetch(`${url}/keys/${key}`, { method: 'PUT', body: value })).status).toBe(200)
    const found = await fetch(`${url}/keys/${key}`)
    expect([found.status, new Uint8Array(await found.arrayBuffer())]).toEqual([200, value])
    expect(await errorOf(await fetch(`${url}/keys/other`))).toEqual([404, { error: 'no such key' }])
    expect(await (await fetch(url)).text()).toBe('<h1>keys</h1>')
  })

  test('accepts JSON that matches the schema, and explains why other bodies are invalid', async () => {
    const url = await edge()
    const post = (body: string): Promise<Response> => fetch(`${url}/nodes`, { method: 'POST', body })
    expect(await errorOf(await post('{"name":"n2","weight":3}'))).toEqual([200, { name: 'n2', weight: 3 }])
    expect(await errorOf(await post('{"name":'))).toEqual([400, { error: 'the body is not valid JSON' }])
    expect(await errorOf(await post('{"name":"n2","weight":-1}'))).toEqual([
      400,
      { error: expect.stringContaining('invalid request body') },
    ])
    expect(await errorOf(await fetch(`${url}/nodes`, { method: 'DELETE' }))).toEqual([403, { error: 'not here' }])
  })

  test('accepts long strings but not long arrays, and keeps validation errors short', async () => {
    const body = z.looseObject({ name: z.string(), weight: z.int().optional() })
    const ask: HttpRoute['ask'] = ({ id }) => ({ type: 'add', id, name: 'n2', weight: 1 })
    const url = await edge({}, [{ method: 'POST', path: '/', body, mostBytesBesideTexts: 100, ask }])
    const post = (text: string): Promise<Response> => fetch(url, { method: 'POST', body: text })
    expect((await post(JSON.stringify({ name: '["\\'.repeat(100_000) }))).status).toBe(200)
    const nested = (depth: number): string => `{"name":"n2","more":${'['.repeat(depth)}${']'.repeat(depth)}}`
    expect((await post(nested(47))).status).toBe(200)
    expect(await errorOf(await post(nested(48)))).toEqual([
      413,
      { error: 'a JSON body may have at most 100 bytes outside its strings' },
    ])
    const manyFields = Object.fromEntries(Array.from({ length: 10_000 }, (_, place) => [`field ${place}`, 1]))
    const refusal = await fetch(`${await edge()}/nodes`, { method: 'POST', body: JSON.stringify(manyFields) })
    expect((await refusal.text()).length).toBeLessThan(1_000)
  })

  test('checks an Origin header that follows 1,500 other headers', async () => {
    const many = Array.from({ length: 1_500 }, (_, place) => `h${place}: 1\r\n`).join('')
    const { hostname, port } = new URL(await edge())
    const socket = connect(Number(port), hostname)
    socket.end(`GET / HTTP/1.1\r\n${many}host: ${hostname}\r\norigin: http://evil.example\r\n\r\n`)
    const [answer] = await once(socket, 'data')
    expect(String(answer)).toMatch(/^HTTP\/1.1 403 /)
  })

  test('rejects unknown routes, and malformed or oversized requests', async () => {
    const url = await edge({ bodyBytes: 1_000 })
    expect((await fetch(`${url}/nowhere`)).status).toBe(404)
    const other = await fetch(`${url}/nodes`, { method: 'PUT', body: 'x' })
    expect([other.status, other.headers.get('allow')]).toEqual([405, 'POST, DELETE'])
    expect((await fetch(`${url}/keys/%ff`)).status).toBe(400)
    expect((await fetch(`${url}/keys/a`, { method: 'PUT', body: 'x'.repeat(1_001) })).status).toBe(413)
    expect(await chunked(`${url}/keys/a`, 50, 100)).toBe(413)
    expect((await fetch(`${url}/keys/a`, { method: 'PUT', body: 'x'.repeat(1_000) })).status).toBe(200)
  })

  test.each([
    [413, 'PUT /keys/a', 'content-length: 30000000'],
    [413, 'PUT /keys/a', 'transfer-encoding: chunked'],
    [413, 'GET /keys/a', 'transfer-encoding: chunked'],
    [404, 'PUT /nowhere', 'content-length: 30000000'],
    [405, 'PUT /nodes', 'content-length: 30000000'],
    [400, 'hello', ''],
  ])('responds %i to a client that uploads a large body before reading: %s, %s', async (status, line, header) => {
    const size = 30_000_000
    const body = 'x'.repeat(size)
    const head = `${line} HTTP/1.1\r\nhost: 127.0.0.1\r\n${header}\r\n\r\n`
    const isChunked = header.endsWith('chunked')
    const whole = isChunked ? `${size.toString(16)}\r\n${body}\r\n0\r\n\r\n` : body
    expect(await responseAfterUpload(await edge(), head + whole)).toMatch(
      new RegExp(`^HTTP/1.1 ${status} [^]*{"error":".*"}\\n$`),
    )
  })

  test('times out unanswered requests and limits requests in flight', async () => {
    const url = await edge({ answerMs: 300, inFlight: 3 })
    const statuses = await Promise.all(
      Array.from({ length: 5 }, async () => (await fetch(`${url}/keys/nothing`)).status),
    )
    expect(statuses.sort()).toEqual([503, 503, 504, 504, 504])
    expect((await fetch(`${url}/keys/other`)).status).toBe(404)
  })

  test('responds 408 to a slow sender', async () => {
    expect(await sendPartialRequest(await edge({ requestMs: 200 }))).toMatch(/^HTTP\/1.1 408 /)
  })

  test('rejects cross-site browser requests and serves same-origin ones', async () => {
    const url = await edge()
    const asked = (headers: Record<string, string>): Promise<number | undefined> =>
      new Promise((resolve, reject) => {
        const sending = request(`${url}/keys/a`, { headers }, (response) => {
          response.resume()
          resolve(response.statusCode)
        })
        sending.on('error', reject)
        sending.end()
      })
    expect(await asked({ origin: 'http://evil.example' })).toBe(403)
    expect(await asked({ origin: 'null' })).toBe(403)
    expect(await asked({ 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'no-cors' })).toBe(403)
    expect(await asked({ origin: url, 'sec-fetch-site': 'same-origin' })).toBe(404)
    // Following a link from another site is allowed.
    expect(await asked({ 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'navigate' })).toBe(404)
  })

  test('limits the total size of buffered request bodies', async () => {
    const url = await edge({ allBodiesBytes: 1_000 })
    expect(await chunked(`${url}/keys/a`, 20, 100)).toBe(503)
    expect(await chunked(`${url}/keys/a`, 9, 100)).toBe(200)
  })

  test('refuses large bodies unread while the machine holds others, and still admits small ones', async () => {
    const held: (() => void)[] = []
    const hold = (): Promise<HttpAnswer> => new Promise((resolve) => held.push(() => resolve({ status: 200 })))
    const routes = [...options.routes, { method: 'PUT', path: '/held', body: 'bytes', serve: hold } as const]
    const url = await edge({ allBodiesBytes: 400_000 }, routes)
    const put = async (path: string, bytes: number): Promise<number> =>
      (await fetch(url + path, { method: 'PUT', body: 'x'.repeat(bytes) })).status
    const first = [put('/held', 150_000), put('/held', 150_000)]
    await until(() => held.length === 2)
    expect(await responseToHeaders(url, 20_000)).toMatch(/^HTTP\/1.1 503 [^]*retry-after/)
    expect(await put('/keys/a', 10_000)).toBe(200)
    for (const release of held) release()
    expect(await Promise.all(first)).toEqual([200, 200])
    expect(await responseToHeaders(url, 20_000)).toMatch(/^HTTP\/1.1 100 /)
    expect(await put('/keys/a', 250_000)).toBe(200)
  })

  test('counts a large body until the machine has answered, even if its client has hung up', async () => {
    let asked = 0
    const ask: HttpRoute['ask'] = ({ id }) => ({ type: 'get', id, key: asked++ === 0 ? 'nothing' : 'other' })
    const url = await edge({ allBodiesBytes: 100_000 }, [{ method: 'PUT', path: '/keys/a', body: 'bytes', ask }])
    const sending = request(`${url}/keys/a`, { method: 'PUT' }).on('error', () => undefined)
    sending.end('x'.repeat(70_000))
    await until(() => asked === 1)
    sending.socket!.resetAndDestroy()
    expect((await fetch(`${url}/keys/a`, { method: 'PUT', body: 'x' })).status).toBe(404)
    expect(await responseToHeaders(url, 70_000)).toMatch(/^HTTP\/1.1 503 /)
  })

  test('responds 413 after an upload of 300 MiB', async () => {
    const piece = Buffer.alloc(1024 * 1024)
    const socket = connect(Number(new URL(await edge()).port), '127.0.0.1')
    socket.write(`PUT /keys/a HTTP/1.1\r\nhost: 127.0.0.1\r\ncontent-length: ${300 * piece.length}\r\n\r\n`)
    for (let sent = 0; sent < 300; sent++) if (!socket.write(piece)) await once(socket, 'drain')
    expect(String((await once(socket, 'data'))[0])).toMatch(/^HTTP\/1.1 413 /)
    socket.destroy()
  })
})

/** Announces a body without sending it, and returns the first response. */
async function responseToHeaders(url: string, bodyBytes: number): Promise<string> {
  const socket = connect(Number(new URL(url).port), '127.0.0.1')
  socket.write(
    `PUT /keys/a HTTP/1.1\r\nhost: 127.0.0.1\r\nexpect: 100-continue\r\ncontent-length: ${bodyBytes}\r\n\r\n`,
  )
  const [answer] = await once(socket, 'data')
  socket.destroy()
  return String(answer)
}

describe('one port for streams and HTTP', () => {
  test('distinguishes the protocols by the first byte, even with large payloads', async () => {
    const { node, at, url } = await startOnSharedPort()
    const value = new Uint8Array(600_000).map((_, index) => index * 7)
    expect((await fetch(`${url}/keys/a`, { method: 'PUT', body: value })).status).toBe(200)
    await hosted(
      'c1',
      {},
      {
        machine: () => ({
          start: (ctx: Context<Message>) =>
            ctx.send('n1', { type: 'put', id: 1, key: 'b', bytes: new Uint8Array(900_000).fill(3) }),
          onMessage: () => undefined,
        }),
        protocol: openMessages,
        peers: { n1: at },
      },
    )
    const kept = node.state() as Map<string, Uint8Array>
    await until(() => kept.has('b'))
    const found = await fetch(`${url}/keys/b`)
    expect(Buffer.alloc(900_000, 3).equals(new Uint8Array(await found.arrayBuffer()))).toBe(true)
    expect(Buffer.from(kept.get('a')!).equals(value)).toBe(true)
    expect((await fetch(`${url}/nowhere`)).status).toBe(404)
  })

  test('closes silent connections and limits their number', async () => {
    const { at } = await startOnSharedPort({ silent: 1, silentMs: 300 })
    const silent = [connect(at.port, at.host), connect(at.port, at.host)]
    for (const socket of silent) socket.on('error', () => undefined)
    await until(() => silent.every((socket) => socket.closed))
    expect(silent.every((socket) => socket.bytesRead === 0)).toBe(true)
  })

  test('responds 408 to a slow sender', async () => {
    const { url } = await startOnSharedPort(undefined, { requestMs: 200 })
    expect(await sendPartialRequest(url)).toMatch(/^HTTP\/1.1 408 /)
  })

  test('releases the port when the node stops, even with requests in flight', async () => {
    const { node, at, url } = await startOnSharedPort()
    const waiting = fetch(`${url}/keys/nothing`)
    await until(() => node.figures.events > 1)
    await node.stop()
    expect((await waiting).status).toBe(504)
    const next = createServer()
    await new Promise<void>((resolve, reject) => {
      next.once('error', reject)
      next.listen(at.port, at.host, resolve)
    })
    next.close()
  })
})

/** Starts a byte store that serves streams and HTTP on one port. */
async function startOnSharedPort(
  limits?: SharedPortLimits,
  httpLimits: HttpEdgeOptions['limits'] = {},
): Promise<{ node: HostedMachine; at: Address; url: string }> {
  const { listen: _, ...handed } = options
  const http = new HttpEdge({ ...handed, limits: httpLimits })
  const node = await hosted(
    'n1',
    {},
    {
      machine: () => byteStore,
      protocol: openMessages,
      services: { http },
      streams: sharedPort((socket) => http.accept(socket), limits),
    },
  )
  const [at] = node.listening.streams
  return { node, at: at!, url: `http://127.0.0.1:${at!.port}` }
}

/** The tests below run on both a dedicated HTTP port and a port shared with peers. */
const ways: readonly (readonly [way: string, url: () => Promise<string>])[] = [
  ['on a dedicated port', () => edge()],
  ['on a shared port', async () => (await startOnSharedPort()).url],
]

describe.each(ways)('raw requests %s', (_way, url) => {
  test('a client that half-closes its connection still gets a response', async () => {
    const asked = 'PUT /keys/a HTTP/1.1\r\nhost: 127.0.0.1\r\ncontent-length: 1\r\n\r\nx'
    expect(await responseTo(await url(), asked, true)).toMatch(/^HTTP\/1.1 200 /)
    expect(await responseTo(await url(), asked.slice(0, -1), true)).toMatch(/^HTTP\/1.1 400 /)
  })

  test('malformed HTTP and oversized headers get a JSON error', async () => {
    expect(await responseTo(await url(), 'hello\r\n\r\n')).toMatch(
      /^HTTP\/1.1 400 [^]*{"error":"malformed HTTP request"}\n$/,
    )
    const long = `GET / HTTP/1.1\r\nhost: 127.0.0.1\r\nx: ${'x'.repeat(20_000)}\r\n\r\n`
    expect(await responseTo(await url(), long)).toMatch(/^HTTP\/1.1 431 [^]*{"error":"the headers are too long"}\n$/)
  })
})

/** Sends an incomplete request and returns the response. */
const sendPartialRequest = (url: string): Promise<string> =>
  responseTo(url, 'PUT /keys/a HTTP/1.1\r\ncontent-length: 10\r\n')

/** Sends raw bytes and returns everything received until the connection closes. */
async function responseTo(url: string, bytes: string, isAll = false): Promise<string> {
  const socket = connect({ port: Number(new URL(url).port), host: '127.0.0.1', allowHalfOpen: true })
  let text = ''
  socket.on('data', (chunk) => (text += chunk.toString()))
  socket.on('end', () => socket.end())
  socket.on('error', () => undefined)
  if (isAll) socket.end(bytes)
  else socket.write(bytes)
  await until(() => socket.closed)
  return text
}

/** Sends all the bytes before reading the response. Rejects if the connection breaks first. */
async function responseAfterUpload(url: string, bytes: string): Promise<string> {
  const socket = connect({ port: Number(new URL(url).port), host: '127.0.0.1' })
  await new Promise<void>((resolve, reject) => {
    socket.once('error', reject)
    socket.write(bytes, (error) => (error ? reject(error) : resolve()))
  })
  let text = ''
  for await (const chunk of socket) text += String(chunk)
  return text
}

/** Sends a chunked body and returns the status code. */
function chunked(url: string, chunks: number, bytes: number): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    const sending = request(url, { method: 'PUT' }, (response) => {
      response.resume()
      resolve(response.statusCode)
    })
    sending.on('error', reject)
    for (let chunk = 0; chunk < chunks; chunk++) sending.write('x'.repeat(bytes))
    sending.end()
  })
}
