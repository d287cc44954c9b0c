// node:dns and node:dgram.
import dgram from 'node:dgram'
import dns, { promises } from 'node:dns'
import { once } from 'node:events'
import { promisify } from 'node:util'
import { eventsOf, told, tried } from './support/tell.mjs'

await tried('an address', () => promises.lookup('127.0.0.1'))
await tried('an address, all', () => promises.lookup('10.1.2.3', { all: true }))
await tried('an address of version 6', () => promises.lookup('::1'))
await tried('this computer', () => promises.lookup('localhost', { family: 4 }))
await tried('this computer, by number', () => promises.lookup('localhost', 4))
await tried('this computer, all', () => promises.lookup('localhost', { all: true, family: 4 }))
await tried('unknown', () => promises.lookup('no-such-host.invalid'))
await tried('promisified', () => promisify(dns.lookup)('127.0.0.1'))
await tried('a number', () => dns.lookup(5, () => {}))
await tried('no callback', () => dns.lookup('localhost'))
console.log(await new Promise((done) => dns.lookup('localhost', { family: 4 }, (...items) => done(items))))
console.log(
  await new Promise((done) => dns.lookup('no-such-host.invalid', (error, ...items) => done([told(error), ...items]))),
)
console.log(dns.NOTFOUND, dns.ADDRCONFIG, promises === dns.promises)

const server = dgram.createSocket('udp4')
const events = eventsOf(server, ['listening', 'message', 'error', 'close'])
await tried('an address of a socket that is not bound', () => server.address())
await tried('broadcast by a socket that is not bound', () => server.setBroadcast(true))
server.bind(0, '127.0.0.1', () => events.push('called back'))
await once(server, 'listening')
await tried('broadcast', () => server.setBroadcast(true))
const { port, ...address } = server.address()
console.log(address, port > 0)
server.on('message', (message, { address: from, family, port: sender, size }) => {
  console.log(String(message), message.constructor.name, from, family, sender > 0, size)
  server.send(`heard ${message}`, sender, from)
})
const client = dgram.createSocket({ type: 'udp4' })
client.connect(port, '127.0.0.1')
await once(client, 'connect')
console.log(client.remoteAddress().port === port)
for (const send of [
  (done) => client.send('text', done),
  (done) => client.send(Buffer.from('0123456'), 2, 3, done),
  (done) => client.send(['a', Buffer.from('b')], done),
]) {
  const answer = once(client, 'message')
  console.log('sent', await promisify(send)())
  console.log(String((await answer)[0]))
}
client.disconnect()
const elsewhere = once(server, 'message')
client.send('named', port, 'localhost')
await elsewhere
const second = dgram.createSocket('udp4').bind(port, '127.0.0.1')
const [error] = await once(second, 'error')
console.log(told(error))
await tried('bound twice', () => server.bind(0))
for (const wrong of [() => client.send('x', 0, '127.0.0.1'), () => client.send(5, port)])
  try {
    wrong()
  } catch ({ code }) {
    console.log('wrong:', code)
  }
await tried('a type that is none', () => dgram.createSocket('udp5'))
client.close()
server.close(() => events.push('called back'))
await once(server, 'close')
await new Promise(setImmediate)
console.log(events)
await tried('closed twice', () => server.close())
await tried('sent when closed', () => server.send('x', port))
