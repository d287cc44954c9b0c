// Connections of node:net: what each end sees, in order.
import { once } from 'node:events'
import net from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { eventsOf, told, tried } from './support/tell.mjs'

const EVENTS = ['lookup', 'connect', 'ready', 'data', 'timeout', 'drain', 'finish', 'end', 'error', 'close']
const host = '127.0.0.1'

/** Connects a client to a server and prints the events on each end. */
async function between(name, serve, call, options = {}) {
  const ends = {}
  const server = net.createServer(options.server ?? {}, (socket) => {
    ends.server = eventsOf(socket, EVENTS)
    serve(socket)
  })
  server.listen(0, host)
  await once(server, 'listening')
  const client = net.connect({ port: server.address().port, host, ...options.client })
  ends.client = eventsOf(client, EVENTS)
  call(client)
  await new Promise((done) => client.once('close', done))
  await new Promise((done) => server.close(done))
  await sleep(5)
  console.log(name, ends)
}

await between(
  'the client ends',
  (socket) => socket.resume(),
  (socket) => socket.end('bye'),
)
await between(
  'the server ends',
  (socket) => socket.end('bye'),
  (socket) => socket.resume(),
)
await between(
  'both end',
  (socket) => socket.resume().end('a'),
  (socket) => socket.resume().end('b'),
)
await between(
  'half open',
  (socket) => {
    const parts = []
    socket.on('data', (part) => parts.push(part))
    socket.on('end', () => setTimeout(() => socket.end(`got ${parts.join('')}`), 10))
  },
  (socket) => socket.on('data', (data) => console.log(String(data))).end('all'),
  { server: { allowHalfOpen: true } },
)
await between(
  'the client is destroyed',
  (socket) => socket.on('error', () => {}).resume(),
  (socket) => socket.on('connect', () => setTimeout(() => socket.destroy(), 10)),
)
await between(
  'the client is destroyed with an error',
  (socket) => socket.resume(),
  (socket) => socket.on('connect', () => setTimeout(() => socket.destroy(new TypeError('enough')), 10)),
)
await between(
  'the client resets',
  (socket) => socket.resume(),
  (socket) => socket.on('connect', () => setTimeout(() => socket.resetAndDestroy(), 10)),
)
await between(
  'the server resets',
  (socket) => setTimeout(() => socket.resetAndDestroy(), 10),
  (socket) => socket.resume(),
)
await between(
  'destroyed before it is connected',
  () => {},
  (socket) => socket.destroy(),
)
await between(
  'idle',
  (socket) => socket.resume(),
  (socket) => socket.setTimeout(20, () => socket.end()),
)
await between(
  'not read',
  (socket) => setTimeout(() => socket.resume(), 20),
  (socket) => socket.end('x'),
)

async function failing(name, act) {
  const socket = act()
  const events = eventsOf(socket, ['connect', 'ready', 'end', 'error', 'close'])
  socket.on('error', (error) => console.log(name, told(error)))
  await new Promise((done) => socket.once('close', done))
  console.log(name, events, socket.destroyed, socket.connecting, socket.readyState)
}
const empty = net.createServer().listen(0, host)
await once(empty, 'listening')
const free = empty.address().port
await new Promise((done) => empty.close(done))
await failing('refused', () => net.connect(free, host))
await failing('refused while it writes', () => {
  const socket = net.connect(free, host)
  socket.write('x', (error) => console.log('written:', error?.code))
  return socket
})
await failing('not found', () => net.connect(80, 'no-such-host.invalid'))
await tried('a port that is none', () => net.connect(70_000, host))
await tried('a port that is missing', () => net.connect({ host }))

const server = net.createServer()
const events = eventsOf(server, ['listening', 'connection', 'error', 'close'])
console.log(server.listening, server.address())
server.listen({ port: 0, host }, () => events.push('called back'))
console.log(server.listening)
await once(server, 'listening')
const { port, ...address } = server.address()
console.log(address, port > 0)
await tried('listen again', () => server.listen(0))
const second = net.createServer().listen(port, host)
const [error] = await once(second, 'error')
console.log(told(error), second.listening)
const socket = net.connect(port, host)
console.log(socket.connecting, socket.pending, socket.readyState, socket.remoteAddress, socket.bytesWritten)
const [[accepted]] = await Promise.all([once(server, 'connection'), once(socket, 'connect')])
console.log(socket.connecting, socket.pending, socket.readyState, socket.remoteAddress, socket.remoteFamily)
console.log(
  socket.localPort === accepted.remotePort,
  accepted.localPort === port,
  accepted.remoteAddress,
  socket.address().family,
)
console.log('connections', await new Promise((done) => server.getConnections((_error, count) => done(count))))
server.close((failure) => events.push(`closed ${failure}`))
console.log(server.listening, server.address())
server.close((failure) => events.push(`closed ${failure?.code}`))
await sleep(10)
events.push('the last goes')
accepted.resume()
socket.end()
await once(server, 'close')
await new Promise(setImmediate)
console.log(events)
const anew = net.createServer().listen(port, host)
await once(anew, 'listening')
console.log('the port is free again')
anew.close()
const never = net.createServer()
never.close((failure) => console.log('never listened:', failure.code, failure.message))
await sleep(5)

const big = net.createServer({ pauseOnConnect: true }, async (reader) => {
  await sleep(30)
  let bytes = 0
  for await (const part of reader) bytes += part.length
  console.log('read', bytes)
})
big.listen(0, host)
await once(big, 'listening')
const writer = net.connect(big.address().port, host)
await once(writer, 'connect')
console.log(
  writer.writableHighWaterMark > 0,
  writer.write('small'),
  writer.write(Buffer.alloc(10_000_000)),
  writer.writableNeedDrain,
)
const time = performance.now()
await once(writer, 'drain')
console.log('waited:', performance.now() - time > 10, writer.bytesWritten, writer.writableLength)
await new Promise((done) => writer.end(done))
await tried(
  'write after end',
  () => new Promise((_resolve, reject) => writer.on('error', reject).write('more', () => {})),
)
await new Promise((done) => big.close(done))

const text = net.createServer((one) => one.setEncoding('utf8').on('data', (part) => one.end(typeof part)))
text.listen(0, host)
await once(text, 'listening')
const paused = net.connect(text.address().port, host)
paused.write('é')
paused.pause()
paused.on('data', (part) => console.log('came', String(part), part.constructor.name))
await sleep(20)
console.log('resumes', paused.isPaused())
paused.resume()
await once(paused, 'close')
text.close()

console.log(net.isIP('::1'), net.isIPv4('1.2.3'), net.Socket === net.Stream, new net.Socket() instanceof net.Socket)
const full = net.createServer()
full.maxConnections = 1
full.on('drop', (data) => console.log('dropped', Object.keys(data ?? {}).length > 0))
full.listen(0, host)
await once(full, 'listening')
const one = net.connect(full.address().port, host)
await once(one, 'connect')
const other = net.connect(full.address().port, host)
const ending = eventsOf(other.resume(), ['connect', 'end', 'error', 'close'])
await once(other, 'close')
console.log('too many:', ending)
one.destroy()
full.close()

for (const place of ['192.0.2.1', 'no.such.host.invalid']) {
  const lost = net.createServer().listen({ port: 4999, host: place })
  const [failure] = await once(lost, 'error')
  console.log(place, told(failure), lost.listening)
}
