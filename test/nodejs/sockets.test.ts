import { describe, expect, test } from 'vitest'
import type { Fault } from '../../sim/faults/faults.ts'
import { output, run } from './support/programs.ts'

const ECHO = `
  import { createServer } from 'node:net'
  createServer((socket) => {
    console.log('connection from', socket.remoteAddress)
    socket.on('error', (error) => console.log(error.code)).on('close', () => console.log('closed'))
    socket.pipe(socket)
  }).listen(7, () => console.log('listening'))`

/** Sends hello and prints every socket event. */
const CALLER = `
  import { connect } from 'node:net'
  const socket = connect(7, 'n1')
  for (const name of ['connect', 'end', 'close', 'timeout']) socket.on(name, () => console.log(name))
  socket.on('data', (data) => console.log(String(data)))
  socket.on('error', (error) => console.log(error.message))
  socket.write('hello')`

const KILLED: Fault = { id: 1, kind: 'kill', node: 'n1', atMs: 100 }

describe('a connection between programs', () => {
  test('carries data both ways and closes gracefully', async () => {
    const world = await run({ n1: ECHO, n2: `${CALLER}\nsetTimeout(() => socket.end(), 50)` })
    expect(output(world)).toEqual(['listening', 'connection from ::ffff:10.0.0.2', 'closed'])
    expect(output(world, 'n2')).toEqual(['connect', 'hello', 'end', 'close'])
  })

  test('fails with ECONNREFUSED without a listener and ENOTFOUND for an unknown host', async () => {
    const unknown = `import { connect } from 'node:net'; connect(7, 'n9').on('error', (error) => console.log(error.message))`
    const world = await run({ n1: '', n2: CALLER, n3: unknown })
    expect(output(world, 'n2')).toEqual(['connect ECONNREFUSED 10.0.0.1:7', 'close'])
    expect(output(world, 'n3')).toEqual(['getaddrinfo ENOTFOUND n9'])
  })

  test('reaches a server at 127.0.0.1 only from the same node', async () => {
    const server = `
      import { connect, createServer } from 'node:net'
      createServer((socket) => socket.end()).listen(7, '127.0.0.1')
      for (const host of ['127.0.0.1', 'n1'])
        setTimeout(() => connect(7, host).on('connect', () => console.log(host)).on('error', (error) => console.log(error.message)), 10)`
    const world = await run({ n1: server, n2: CALLER })
    expect(output(world)).toEqual(['127.0.0.1', 'connect ECONNREFUSED 10.0.0.1:7'])
    expect(output(world, 'n2')).toEqual(['connect ECONNREFUSED 10.0.0.1:7', 'close'])
  })

  test('ends when the peer is killed, and later writes fail with EPIPE', async () => {
    const quiet = await run({ n1: ECHO, n2: CALLER }, { faults: [KILLED] })
    expect(output(quiet, 'n2')).toEqual(['connect', 'hello', 'end', 'close'])
    const halfOpen = CALLER.replace("connect(7, 'n1')", "connect({ port: 7, host: 'n1', allowHalfOpen: true })")
    const talker = `${halfOpen}\nsetInterval(() => socket.write('still there?'), 200)`
    const world = await run({ n1: ECHO, n2: talker }, { faults: [KILLED] })
    expect(output(world, 'n2')).toEqual(['connect', 'hello', 'end', 'write EPIPE', 'close'])
  })

  test('stays silent during a partition unless the program sets a timeout', async () => {
    const cut: Fault = { id: 1, kind: 'partition', groups: [['n1'], ['n2']], atMs: 50, forMs: 3000 }
    const patient = `${CALLER}\nsetTimeout(() => socket.write('again'), 100); socket.setTimeout(1000)`
    const world = await run({ n1: ECHO, n2: patient }, { faults: [cut], untilMs: 2900 })
    expect(output(world, 'n2')).toEqual(['connect', 'hello', 'timeout'])
    const later = await run({ n1: ECHO, n2: patient }, { faults: [cut], untilMs: 10_000 })
    expect(output(later, 'n2').slice(0, 4)).toEqual(['connect', 'hello', 'timeout', 'again'])
  })

  test('applies backpressure to a fast writer and loses nothing', async () => {
    const server = `
      import { createServer } from 'node:net'
      createServer(async (socket) => {
        let bytes = 0
        for await (const part of socket) {
          bytes += part.length
          await new Promise((done) => setTimeout(done, 1))
        }
        console.log('read', bytes)
      }).listen(7)`
    const writer = `
      import { connect } from 'node:net'
      const socket = connect(7, 'n1')
      let waits = 0
      for (let part = 0; part < 40; part++) {
        if (!socket.write(Buffer.alloc(50_000))) { waits++; await new Promise((done) => socket.once('drain', done)) }
      }
      socket.end()
      console.log('written', waits > 0, performance.now() > 20)`
    const world = await run({ n1: server, n2: writer }, { untilMs: 20_000 })
    expect(output(world, 'n2')).toEqual(['written true true'])
    expect(output(world)).toEqual(['read 2000000'])
  })

  test('outlives server.close, while new connections are refused', async () => {
    const server = `
      import { createServer } from 'node:net'
      const server = createServer((socket) => { socket.resume(); server.close(() => console.log('closed')) })
      server.listen(7, () => createServer().on('error', (error) => console.log(error.code)).listen(7))`
    const second = `setTimeout(async () => {${CALLER.replace(/import .*/, "const { connect } = await import('node:net')")}}, 100)`
    const first = `import { connect } from 'node:net'; const socket = connect(7, 'n1'); setTimeout(() => socket.end(), 500)`
    const world = await run({ n1: server, n2: first, n3: second })
    expect(output(world)).toEqual(['EADDRINUSE', 'closed'])
    expect(output(world, 'n3')).toEqual(['connect ECONNREFUSED 10.0.0.1:7', 'close'])
  })
})

test('a program can supply its own lookup function', async () => {
  const source = `
    import { connect } from 'node:net'
    const lookup = (host, options, done) => setTimeout(done, 5, null, [{ address: '10.0.0.1', family: 4 }])
    connect({ port: 7, host: 'primary', lookup }).on('error', (error) => console.log(error.message))`
  expect(output(await run({ n1: '', n2: source }), 'n2')).toEqual(['connect ECONNREFUSED 10.0.0.1:7'])
})

test('names and addresses of the nodes can be looked up', async () => {
  const source = `
    import callback from 'node:dns'
    import dns from 'node:dns/promises'
    import os from 'node:os'
    console.log(await dns.lookup('n2'), os.hostname(), os.networkInterfaces().eth0[0].address)
    console.log(await dns.resolve4('n2'))
    await dns.resolve6('n2').catch((error) => console.log(error.message))
    callback.resolve6('n2', (error) => console.log(error.code))
    await dns.lookup('example.com').catch((error) => console.log(error.code))`
  expect(output(await run({ n1: source, n2: '' }, { scheduling: 'fixed' }))).toEqual([
    "{ address: '10.0.0.2', family: 4 } n1 10.0.0.1",
    "[ '10.0.0.2' ]",
    'queryAaaa ENODATA n2',
    'ENODATA',
    'ENOTFOUND',
  ])
})
