import { once } from 'node:events'
import http2 from 'node:http2'
import https from 'node:https'
import net from 'node:net'
import { text } from 'node:stream/consumers'
import tls from 'node:tls'
// Valid from 2020 to 2120, except `expired`. `stranger` has signed `outsider`, `intermediate` has signed `branch`,
// `lone` has signed itself, and `authority` has signed the others. `server` is for servers only.
import certificates from './support/certificates.json' with { type: 'json' }

const { authority, stranger, server, member, expired, outsider, lone, intermediate, branch } = certificates
const ca = authority.cert

const describe = (socket) =>
  [socket.authorized, socket.authorizationError, socket.getPeerCertificate().subject?.CN, socket.alpnProtocol].join()

async function listening(listener) {
  await once(listener.listen(0, '127.0.0.1'), 'listening')
  return { host: '127.0.0.1', port: listener.address().port, servername: 'localhost' }
}

/** Prints what both ends see of one connection. */
async function meet(name, serverOptions, clientOptions, prepare = (listener) => listener) {
  const secure = tls.createServer(serverOptions, (socket) => socket.end(`${describe(socket)},${socket.servername}`))
  const listener = prepare(secure)
  const client = tls.connect({ ...(await listening(listener)), ...clientOptions })
  const seen = []
  client.on('secureConnect', () => seen.push(`client ${describe(client)}`))
  client.on('data', (bytes) => seen.push(`server ${bytes}`))
  client.on('error', ({ code }) => seen.push(code))
  await new Promise((resolve) => client.on('close', resolve))
  await once(listener.close(), 'close')
  console.log(`${name}: ${seen.join('; ')}`)
}

await meet('trusted', server, { ca })
await meet('other authority', outsider, { ca })
await meet('other authority in the chain', { ...outsider, ca: stranger.cert }, { ca })
await meet('self-signed', lone, { ca })
await meet('self-signed and trusted', lone, { ca: [ca, lone.cert] })
await meet('expired', expired, { ca })
await meet('wrong name', server, { ca, servername: 'other' })
await meet('no name', server, { ca, servername: undefined })
await meet('not rejected', expired, { ca, rejectUnauthorized: false })
await meet('own check passes', server, { ca, servername: 'other', checkServerIdentity: () => undefined })
await meet('own check fails', server, {
  ca,
  checkServerIdentity: () => Object.assign(new Error('no'), { code: 'PIN' }),
})
await meet('whole chain', { ...branch, cert: branch.cert + intermediate.cert }, { ca })
await meet('chain with a gap', branch, { ca })
await meet('chain without a root', branch, { ca: intermediate.cert })
await meet('chain to another root', { ...branch, cert: branch.cert + intermediate.cert }, { ca: stranger.cert })

const asking = { ...server, ca, requestCert: true }
const lenient = { ...asking, rejectUnauthorized: false }
await meet('member', asking, { secureContext: tls.createSecureContext({ ...member, ca }) })
await meet('anonymous', asking, { ca })
await meet('outsider', asking, { ...outsider, ca })
await meet('anonymous, admitted', lenient, { ca })
await meet('outsider, admitted', lenient, { ...outsider, ca })
await meet('expired, admitted', lenient, { ...expired, ca })
await meet('wrong purpose, admitted', lenient, { ...server, ca })
await meet('not asked', { ...server, ca }, { ...member, ca })

await meet('protocol', { ...server, ALPNProtocols: ['b', 'a'] }, { ca, ALPNProtocols: ['a', 'b'] })
await meet('no common protocol', { ...server, ALPNProtocols: ['b'] }, { ca, ALPNProtocols: ['a'] })
const SNICallback = (_name, use) => setTimeout(use, 1, null, tls.createSecureContext(member))
await meet('chosen by name', { ...expired, SNICallback }, { ca })
await meet('added for a name', expired, { ca }, (secure) => (secure.addContext('local*', member), secure))
await meet('renewed', expired, { ca }, (secure) => (secure.setSecureContext(member), secure))
await meet('after a look at the first byte', server, { ca }, (secure) =>
  net.createServer((plain) =>
    plain.once('data', (bytes) => {
      console.log('first byte:', bytes[0])
      plain.pause().unshift(bytes)
      secure.emit('connection', plain)
    }),
  ),
)

try {
  tls.createServer({ cert: server.cert, key: member.key })
} catch ({ code }) {
  console.log('wrong key:', code)
}

const web = https.createServer(asking, (request, response) => response.end(describe(request.socket)))
const [response] = await once(https.get({ ...(await listening(web)), ...member, ca, agent: false }), 'response')
console.log('https:', response.socket.getPeerCertificate(true).issuerCertificate.subject.CN, await text(response))
web.close()

const multiplexed = http2.createSecureServer(server, (request, answer) => answer.end(request.httpVersion))
const session = http2.connect(`https://localhost:${(await listening(multiplexed)).port}`, { ca, family: 4 })
console.log('http2:', await text(session.request().end()))
session.close()
multiplexed.close()
