import { expect, test } from 'vitest'
import type { Fault } from '../../sim/faults/faults.ts'
import { notes, output, project, run, runIn } from './support/programs.ts'

const NET = `import net from 'node:net'\n`

test('small writes are split, often near their end, unless scheduling is fixed', async () => {
  const folder = project({
    'n1.ts': `${NET} net.createServer((socket) => socket.on('data', (part) => console.log(String(part)))).listen(7)`,
    'n2.ts': `${NET} const socket = net.connect(7, '10.0.0.1')
      for (let n = 1; n <= 40; n++) setTimeout(() => socket.write('abcdefghijklmnopqrstuvwxyz'), n * 10)`,
  })
  const parts: string[] = []
  for (let seed = 1; seed <= 10; seed++) parts.push(...output(await runIn(folder, ['n1', 'n2'], { seed })))
  expect(parts.join('')).toBe('abcdefghijklmnopqrstuvwxyz'.repeat(400))
  expect(parts).toEqual(expect.arrayContaining(['z', 'yz', 'xyz', 'wxyz']))
  expect(output(await runIn(folder, ['n1', 'n2'], { scheduling: 'fixed' }))).toHaveLength(40)
})

test.each<[string, Fault, string[]]>([
  ['a rebooted host', { id: 1, kind: 'power-loss', node: 'n1', atMs: 500, restartAfterMs: 100 }, ['ECONNRESET at 1 s']],
  ['a silent host', { id: 1, kind: 'power-loss', node: 'n1', atMs: 500 }, ['ETIMEDOUT at 11 s']],
  ['a short partition', { id: 1, kind: 'partition', groups: [['n1'], ['n2']], atMs: 500, forMs: 5000 }, []],
])('keep-alive probes handle %s', async (_what, fault, expected) => {
  const n2 = `${NET} net.connect(7, '10.0.0.1').setKeepAlive(true, 1000).on('error', ({ code }) => console.log(code))`
  const world = await run({ n1: `${NET} net.createServer().listen(7)`, n2 }, { faults: [fault], untilMs: 60_000 })
  expect(notes(world, 'n2').map(({ text, atMs }) => `${text} at ${Math.round(atMs / 1000)} s`)).toEqual(expected)
})

test.each([
  [
    'a closed socket can connect again',
    `net.createServer((socket) => socket.end('hi')).listen(7)
     let left = 2
     const socket = net.connect(7).on('data', (part) => console.log(String(part)))
     socket.on('close', () => left-- > 0 && socket.connect(7))`,
    ['hi', 'hi', 'hi'],
  ],
  [
    'destroy loses what does not fit the buffer, and end does not',
    `for (const [port, how] of [[7, 'destroy'], [8, 'end']]) {
       net.createServer((socket) => { socket.write(Buffer.alloc(1e6)); socket[how]() }).listen(port)
       const socket = net.connect(port).resume()
       await new Promise((resolve) => socket.on('close', resolve))
       console.log(how, socket.bytesRead)
     }`,
    ['destroy 262144', 'end 1000000'],
  ],
  [
    'a socket that has received EOF does not keep the process alive',
    `const server = net.createServer((socket) => { socket.end('unread'); server.close() }).listen(7)
     net.connect(7).end()
     process.on('exit', () => console.log('exited'))`,
    ['exited'],
  ],
  [
    'the options signal, pauseOnConnect, onread and localPort take effect',
    `const stop = new AbortController()
     const server = net.createServer({ pauseOnConnect: true }, (socket) => {
       stop.abort()
       console.log(socket.isPaused(), socket.remotePort, server.listening)
       socket.write('abc')
     }).listen({ port: 7, signal: stop.signal })
     const onread = { buffer: Buffer.alloc(2), callback: (count, bytes) => console.log(bytes.toString('utf8', 0, count)) }
     const socket = net.connect({ port: 7, localPort: 9, onread })
     socket.write('four')
     console.log(socket.bytesWritten, socket.bufferSize)`,
    ['4 4', 'true 9 false', 'ab', 'c'],
  ],
  [
    'the addresses of a name are tried in turn',
    `net.createServer().listen(7)
     const lookup = (host, options, done) => done(null, ['10.0.0.9', '10.0.0.1'].map((address) => ({ address, family: 4 })))
     const socket = net.connect({ port: 7, host: 'both', lookup }, () => console.log(socket.remoteAddress))`,
    ['10.0.0.1'],
  ],
  [
    'an HTTP timeout that is set after listening applies',
    `import http from 'node:http'
     const server = http.createServer({ connectionsCheckingInterval: 100 }).listen(7, () => {
       server.headersTimeout = 250
       net.connect(7, '127.0.0.1').on('data', (part) => console.log(String(part).slice(9, 12), Math.round(performance.now()))).write('GET')
     })`,
    ['408 300'],
  ],
])('%s', async (_what, source, expected) => {
  expect(output(await run({ n1: NET + source }))).toEqual(expected)
})
