import { expect, test } from 'vitest'
import certificates from './conformance/support/certificates.json' with { type: 'json' }
import { output, run } from './support/programs.ts'

test('https clients and fetch reach an https server, which can then close', async () => {
  const n1 = `
    import https from 'node:https'
    const server = https.createServer({}, (request, response) => {
      response.end(request.headers.host + request.url + ' ' + request.socket.encrypted)
    }).listen(443)
    setTimeout(() => server.close(() => console.log('closed')), 1000)`
  const n2 = `
    import https from 'node:https'
    import { text } from 'node:stream/consumers'
    for (const target of ['https://n1/a', { host: 'n1', path: '/b' }, { host: 'n1', agent: false }]) {
      const response = await new Promise((done) => https.get(target, done))
      console.log(response.socket.authorized, response.req.reusedSocket, await text(response))
    }
    console.log(await (await fetch('https://n1/c')).text(), await (await fetch('https://n3')).text())
    https.get('https://n1:1').on('error', ({ code }) => console.log(code))`
  const n3 = `import http from 'node:http'; http.createServer((_, response) => response.end('plain')).listen(80)`
  const world = await run({ n1, n2, n3 })
  expect(world.findings).toEqual([])
  expect(output(world, 'n2')).toEqual([
    'true false n1/a true',
    'true true n1/b true',
    'true false n1/ true',
    'n1/c true plain',
    'ECONNREFUSED',
  ])
  expect(output(world)).toEqual(['closed'])
})

test('a plain connection can be upgraded, before or after it is established', async () => {
  const n1 = `
    import net from 'node:net'
    import tls from 'node:tls'
    tls.createServer((socket) => socket.pipe(socket)).listen(1)
    net.createServer((plain) => plain.once('data', () => {
      plain.write('S')
      const socket = new tls.TLSSocket(plain, { isServer: true })
      socket.pipe(socket)
    })).listen(2)`
  const n2 = `
    import { once } from 'node:events'
    import net from 'node:net'
    import { text } from 'node:stream/consumers'
    import tls from 'node:tls'
    process.on('exit', (code) => console.log('exit', code))
    const echo = async (socket) => { await once(socket, 'secureConnect'); console.log(await text(socket.end('echo'))) }
    await echo(tls.connect(1, 'n1', { servername: 'n1' }))
    await echo(tls.connect({ socket: net.connect(1, 'n1') }))
    const socket = net.connect(2, 'n1').on('close', () => console.log('closed'))
    socket.write('?')
    await once(socket, 'data')
    await echo(tls.connect({ socket }))`
  const world = await run({ n1, n2 })
  expect(world.findings).toEqual([])
  expect([...output(world, 'n2')].sort()).toEqual(['closed', 'echo', 'echo', 'echo', 'exit 0'])
})

test('a server without a certificate cannot inspect that of a client', async () => {
  const n1 = `
    import tls from 'node:tls'
    tls.createServer({ requestCert: true }, (socket) => socket.getPeerCertificate()).listen(1, () => tls.connect(1))`
  expect((await run({ n1 })).findings[0]!.summary).toContain('a client certificate for a server that has none')
})

const WITH_CERTIFICATES = `const { authority, stranger, member } = ${JSON.stringify(certificates)}`

const SECURE_SERVER = `${WITH_CERTIFICATES}
  import https from 'node:https'
  https.createServer(member, (request, response) => response.end(String(request.socket.servername))).listen(443)`

test('a server with a certificate answers plain clients, and those without an authority of their own', async () => {
  const n2 = `
    for (const url of ['https://n1', 'http://n1:443']) console.log(await (await fetch(url)).text())`
  const world = await run({ n1: SECURE_SERVER, n2 })
  expect(world.findings).toEqual([])
  expect(output(world, 'n2')).toEqual(['n1', 'false'])
})

test('a client with an authority judges a certificate by its own clock, and trusts a stand-in that has none', async () => {
  const n2 = `${WITH_CERTIFICATES}
    import https from 'node:https'
    const ask = (host, { cert }) => new Promise((done) =>
      https.get({ host, ca: cert, agent: false }, ({ statusCode }) => done(statusCode)).on('error', ({ code }) => done(code)))
    console.log(await ask('n1', authority), await ask('n1', stranger), await ask('n3', stranger))
    setTimeout(async () => console.log(await ask('n1', authority)), 2000)`
  const n3 = `import http from 'node:http'; http.createServer((_, response) => response.end()).listen(443)`
  const centuryMs = 100 * 365 * 86_400_000
  const faults = [{ id: 1, kind: 'clock-jump', node: 'n2', atMs: 1000, byMs: centuryMs }] as const
  const world = await run({ n1: SECURE_SERVER, n2, n3 }, { faults })
  expect(output(world, 'n2')).toEqual(['200 UNABLE_TO_VERIFY_LEAF_SIGNATURE 200', 'CERT_HAS_EXPIRED'])
})

test('an upgraded connection has a handshake too', async () => {
  const n1 = `${WITH_CERTIFICATES}
    import net from 'node:net'
    import tls from 'node:tls'
    net.createServer((plain) => {
      plain.write('S')
      new tls.TLSSocket(plain, { isServer: true, ...member }).end('hello')
    }).listen(1)`
  const n2 = `${WITH_CERTIFICATES}
    import net from 'node:net'
    import tls from 'node:tls'
    const plain = net.connect(1, 'n1').once('data', () => {
      const socket = tls.connect({ socket: plain, ca: authority.cert })
      socket.on('data', (bytes) => console.log(socket.getPeerCertificate().subject.CN, String(bytes)))
    })`
  expect(output(await run({ n1, n2 }, { scheduling: 'fixed' }), 'n2')).toEqual(['member hello'])
})
