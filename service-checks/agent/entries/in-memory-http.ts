/** Sends a copy of a request to a listener through Node's own HTTP code, without a port. */
import http from 'node:http'
import type { Socket } from 'node:net'
import { Duplex } from 'node:stream'
import type { HttpHeaders } from '../../../sim/protocols/http.ts'
import { fromBase64, toBase64 } from '../protocol.ts'
import { nextTick } from '../native.ts'
import type { Repeat } from './originals.ts'

// Libraries such as nock replace these later.
const { request: sendRequest, createServer } = http

export const privateServers = new WeakSet<object>()

export function pairsOf(rawHeaders: readonly string[]): HttpHeaders {
  return rawHeaders.flatMap((name, at) =>
    at % 2 === 0 ? [[name.toLowerCase(), String(rawHeaders[at + 1])] as const] : [],
  )
}

function socketPair(): readonly [Duplex, Duplex] {
  const sideOf = (other: () => Duplex): Duplex => {
    const pass = (chunk: Buffer | null, done: () => void): void =>
      nextTick(() => {
        other().push(chunk)
        done()
      })
    const side = new Duplex({
      read: () => {},
      write: (chunk: Buffer, _encoding, done) => pass(chunk, done),
      final: (done) => pass(null, done),
      destroy: (error, done) => pass(null, () => done(error)),
    })
    const ignore = (): Duplex => side
    return Object.assign(side, {
      setTimeout: ignore,
      setNoDelay: ignore,
      setKeepAlive: ignore,
      ref: ignore,
      unref: ignore,
    })
  }
  const client: Duplex = sideOf(() => server)
  const server: Duplex = sideOf(() => client)
  return [client, server]
}

/** The copies seem to come from the same connection as the original. */
export function repeaterFor(listener: http.RequestListener, original: Socket): Repeat {
  const { remoteAddress, remotePort, remoteFamily, localAddress, localPort, encrypted } = original as Socket & {
    encrypted?: boolean
  }
  const address = (): object => ({ address: localAddress, port: localPort, family: remoteFamily })
  return ({ request: { method, path, headers, body }, clientAddress = remoteAddress }) => {
    const [near, far] = socketPair()
    const server = createServer({ requireHostHeader: false }, listener)
    privateServers.add(server)
    Object.assign(far, {
      remoteAddress: clientAddress,
      remotePort,
      remoteFamily,
      localAddress,
      localPort,
      encrypted,
      address,
    })
    server.emit('connection', far)
    return new Promise((resolve, reject) => {
      const options = {
        method,
        path,
        headers: [...headers.flat(), 'connection', 'close'],
        createConnection: () => near as Socket,
      }
      const outgoing = sendRequest(options, (response) => {
        const chunks: Buffer[] = []
        response.on('data', (chunk: Buffer) => chunks.push(chunk)).on('error', reject)
        response.on('end', () =>
          resolve({
            status: response.statusCode!,
            headers: pairsOf(response.rawHeaders),
            body: toBase64(Buffer.concat(chunks)),
          }),
        )
      })
      outgoing.on('error', reject).end(fromBase64(body))
    })
  }
}
