import { describe, expect, test } from 'vitest'
import type { Fault } from '../../sim/faults/faults.ts'
import { output, run } from './support/programs.ts'

const SERVER = `
  import { createServer } from 'node:http'
  import { text } from 'node:stream/consumers'
  createServer(async (request, response) => {
    if (request.url === '/slow') await new Promise((done) => setTimeout(done, 500))
    response.setHeader('x-method', request.method)
    response.end(request.url + ' ' + (await text(request)))
  }).listen(80)`

describe('HTTP between programs', () => {
  test("works with fetch and takes the Date header from the server's clock", async () => {
    const client = `
      const response = await fetch('http://n1/path', { method: 'POST', body: 'body' })
      console.log(response.status, response.headers.get('x-method'), response.headers.get('date'), await response.text())`
    expect(output(await run({ n1: SERVER, n2: client }), 'n2')).toEqual([
      '200 POST Tue, 14 Nov 2023 22:13:20 GMT /path body',
    ])
  })

  test.each([
    ['fetch', `await fetch('http://n1/', { method: 'POST', body })`],
    ['a Request', `await fetch(new Request('http://n1/', { method: 'POST', body }))`],
    ['a Response', `new Response(body)`],
  ])('derives the form boundary in %s from the seed', async (_taker, response) => {
    const client = `
      const body = new FormData()
      body.set('name', 'value')
      body.set('file', new Blob(['bytes']), 'file.txt')
      console.log(await (${response}).text())`
    const sent = async () => output(await run({ n1: SERVER, n2: client }), 'n2')
    const first = await sent()
    expect(first.join()).toMatch(/form-data; name="name".*filename="file.txt".*bytes/s)
    expect(await sent()).toEqual(first)
  })

  test('is deterministic for FormData-like objects, which older Node versions treat as forms', async () => {
    const client = `
      const methods = Object.fromEntries(['append', 'delete', 'get', 'getAll', 'has', 'set'].map((name) => [name, () => {}]))
      const body = { ...methods, [Symbol.toStringTag]: 'FormData', *[Symbol.iterator]() { yield ['name', 'value'] } }
      console.log(await new Response(body).text())`
    const said = async () => output(await run({ n1: client }), 'n1')
    const first = await said()
    expect(first.join()).toMatch(/name="name"|\[object FormData\]/)
    expect(await said()).toEqual(first)
  })

  test('gives Request, Response and their subclasses the right constructor', async () => {
    const client = `
      class Own extends Response {}
      const request = new Request('http://n1/')
      console.log(request.constructor === Request, request.clone().constructor === Request)
      console.log(Response.json(1).constructor === Response, new Own().constructor === Own, new Own() instanceof Response)`
    expect(output(await run({ n1: client }), 'n1')).toEqual(['true true', 'true true true'])
    expect(new Response().constructor).toBe(Response)
  })

  test('encodes a form as Node does', async () => {
    const fields = [
      ['a "name"\nof two lines', 'one\ntwo\r\nthree\rü'],
      ['', ''],
    ] as const
    const client = `
      const form = new FormData()
      for (const [name, value] of ${JSON.stringify(fields)}) form.append(name, value)
      form.append('file', new Blob(['a\\nb'], { type: 'text/csv' }), 'ü "x"\\n.csv')
      form.append('file', new Blob([]))
      const response = new Response(form)
      console.log(JSON.stringify(response.headers.get('content-type') + (await response.text())))`
    const form = new FormData()
    for (const [name, value] of fields) form.append(name, value)
    form.append('file', new Blob(['a\nb'], { type: 'text/csv' }), 'ü "x"\n.csv')
    form.append('file', new Blob([]))
    const real = new Response(form)
    // Versions of Node differ in whether a line break ends the form.
    const withoutBoundary = (text: string) => text.replace(/undici-\d{12}/g, 'undici').trimEnd()
    const [said] = output(await run({ n1: client }), 'n1')
    expect(withoutBoundary(JSON.parse(said!) as string)).toBe(
      withoutBoundary(real.headers.get('content-type')! + (await real.text())),
    )
  })

  test('sends a fixed set of default headers from fetch', async () => {
    const server = `
      import { createServer } from 'node:http'
      createServer((request, response) => response.end(Object.keys(request.headers).sort().join(' '))).listen(80)`
    const client = `
      console.log(await (await fetch('http://n1/')).text())
      console.log(await (await fetch('http://n1/', { headers: { 'x-own': '1' } })).text())`
    expect(output(await run({ n1: server, n2: client }), 'n2')).toEqual([
      'accept accept-encoding accept-language connection host user-agent',
      'accept accept-encoding accept-language connection host user-agent x-own',
    ])
  })

  test('reuses one connection for several http.get calls', async () => {
    const client = `
      import http from 'node:http'
      import { text } from 'node:stream/consumers'
      const get = (path) => new Promise((done) => http.get('http://n1' + path, async (answer) => {
        const { localPort } = answer.socket
        done(await text(answer) + localPort)
      }))
      const [one, two] = [await get('/a '), await get('/a ')]
      console.log(one === two, one.startsWith('/a'))`
    expect(output(await run({ n1: SERVER, n2: client }), 'n2')).toEqual(['true true'])
  })

  test('fails as in Node on a refused connection, a timeout and a killed server', async () => {
    const client = `
      const tried = (path, signal) => fetch('http://n1' + path, { signal }).then((response) => response.status, (error) => error.cause?.code ?? error.name)
      console.log(await tried(':81/'), await tried('/slow', AbortSignal.timeout(100)), performance.now() < 200)
      console.log(await tried('/slow'))
      console.log(await tried('/'))`
    const killed: Fault = { id: 1, kind: 'kill', node: 'n1', atMs: 300 }
    expect(output(await run({ n1: SERVER, n2: client }, { faults: [killed] }), 'n2')).toEqual([
      'ECONNREFUSED TimeoutError true',
      'UND_ERR_SOCKET',
      'ECONNREFUSED',
    ])
  })

  test('lets active requests finish when the server closes', async () => {
    const server =
      SERVER.replace('createServer(', 'const server = createServer(') +
      `
      setTimeout(() => server.close(() => console.log('closed at', performance.now() > 500)), 100)`
    const client = `console.log(await (await fetch('http://n1/slow')).text())`
    const world = await run({ n1: server, n2: client })
    expect(output(world, 'n2')).toEqual(['/slow '])
    expect(output(world)).toEqual(['closed at true'])
  })
})

describe('an HTTP server', () => {
  test('enforces header and request timeouts in virtual time', async () => {
    const server = `
      import { createServer } from 'node:http'
      const limits = { headersTimeout: 300, requestTimeout: 600, connectionsCheckingInterval: 100 }
      const server = createServer(limits, (request, response) => request.resume().on('end', () => response.end('in time')))
      server.keepAliveTimeout = 5000
      server.listen(80, () => console.log(server.listening, server.address().port))`
    const client = `
      import { connect } from 'node:net'
      const ask = (name, ...parts) => {
        const socket = connect(80, 'n1').on('data', (data) => console.log(name, String(data).split(' ')[1]))
        socket.on('close', () => console.log(name, 'closed at', Math.round(performance.now() / 100) * 100)).on('error', () => {})
        parts.forEach((part, index) => setTimeout(() => socket.write(part), 100 * index + 1))
      }
      ask('silent')
      ask('slow head', 'GET / HTTP/1.1\\r\\n')
      ask('slow body', 'POST / HTTP/1.1\\r\\nhost: n1\\r\\ncontent-length: 9\\r\\n\\r\\n', 'part')
      ask('quick', 'GET / HTTP/1.1\\r\\nhost: n1\\r\\n\\r\\n')`
    const world = await run({ n1: server, n2: client }, { untilMs: 3000, scheduling: 'fixed' })
    expect(output(world)).toEqual(['true 80'])
    expect(output(world, 'n2')).toEqual([
      'quick 200',
      'silent 408',
      'slow head 408',
      'silent closed at 400',
      'slow head closed at 400',
      'slow body 408',
      'slow body closed at 700',
    ])
  })

  test('closes idle connections on close, but keeps active and upgraded ones', async () => {
    const server = `
      import http from 'node:http'
      const server = http.createServer((request, response) => setTimeout(() => response.end('late'), 500)).listen(80)
      server.on('upgrade', (request, socket) => {
        socket.write('HTTP/1.1 101 Switching Protocols\\r\\nupgrade: echo\\r\\nconnection: upgrade\\r\\n\\r\\n')
        socket.pipe(socket)
      })
      setTimeout(() => server.close(() => console.log('closed')), 200)
      setTimeout(() => server.closeAllConnections(), 1000)`
    const client = `
      import http from 'node:http'
      http.get('http://n1').on('response', (response) => response.on('data', (data) => console.log(String(data))))
      const headers = { connection: 'upgrade', upgrade: 'echo' }
      http.get('http://n1', { headers }).on('upgrade', (response, socket) => {
        socket.on('data', (data) => console.log(String(data))).write('echo')
        setTimeout(() => socket.end('and again'), 1500)
      })`
    const world = await run({ n1: server, n2: client })
    expect(output(world, 'n2')).toEqual(['echo', 'late', 'and again'])
    expect(output(world)).toEqual(['closed'])
  })

  test('and related classes can be called without new, as older packages do', async () => {
    const source = `
      import http from 'node:http'
      import net from 'node:net'
      import { inherits } from 'node:util'
      function Agent(options) { http.Agent.call(this, options); this.own = true }
      inherits(Agent, http.Agent)
      function Server(listener) { http.Server.call(this, listener) }
      inherits(Server, http.Server)
      const server = new Server((request, response) => response.end('heard')).listen(80)
      const agent = new Agent({ keepAlive: true })
      http.get({ host: 'n1', agent }, (response) => response.on('data', (data) => {
        console.log(String(data), agent.own, agent instanceof http.Agent, server instanceof net.Server, http.Agent() instanceof http.Agent)
        process.exit()
      }))`
    expect(output(await run({ n1: source }))).toEqual(['heard true true true true'])
  })
})

test('datagrams reach the addressed node and port', async () => {
  const server = `
    import { createSocket } from 'node:dgram'
    const socket = createSocket('udp4', (message, { address, port }) => {
      console.log(String(message), address)
      socket.send('answer', port, address)
    }).bind(53)`
  const client = `
    import { createSocket } from 'node:dgram'
    const socket = createSocket('udp4', (message) => { console.log(String(message)); socket.close() })
    socket.send('question', 53, 'n1')`
  const world = await run({ n1: server, n2: client })
  expect(output(world)).toEqual(['question 10.0.0.2'])
  expect(output(world, 'n2')).toEqual(['answer'])
})

test('broadcast datagrams reach every socket bound to 0.0.0.0', async () => {
  const heard = (host: string) => `
    import { createSocket } from 'node:dgram'
    createSocket('udp4', (message, { address }) => console.log(String(message), address)).bind(53, '${host}')`
  const sender = `${heard('0.0.0.0')}
    const socket = createSocket('udp4').bind()
    socket.send('not allowed', 53, '255.255.255.255', (error) => console.log(error.message))
    setTimeout(() => {
      socket.setBroadcast(true)
      for (const address of ['255.255.255.255', '10.0.0.255']) socket.send('all', 53, address)
    }, 10)`
  const world = await run({ n1: sender, n2: heard('0.0.0.0'), n3: heard('127.0.0.1') })
  expect(output(world)).toEqual(['send EACCES 255.255.255.255:53', 'all 10.0.0.1', 'all 10.0.0.1'])
  expect(output(world, 'n2')).toEqual(['all 10.0.0.1', 'all 10.0.0.1'])
  expect(output(world, 'n3')).toEqual([])
})
