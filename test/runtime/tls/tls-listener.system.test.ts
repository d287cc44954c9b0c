import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { connect } from 'node:net'
import { connect as connectTls, createServer } from 'node:tls'
import { expect, onTestFinished, test } from 'vitest'
import { authorityOf, certify } from '../../../runtime/tls/authority.ts'
import { listenTls } from '../../../runtime/tls/tls-listener.ts'

const NEVER_MS = 3_600_000

/** Starts a TLS echo server. */
async function listening(handshakeTimeout: number) {
  const identity = await certify(await authorityOf(randomBytes(32)), 'localhost', ['localhost'])
  const server = createServer({ ...identity, handshakeTimeout })
  const listener = await listenTls({ host: '127.0.0.1', port: 0 }, server, (socket) => socket.pipe(socket))
  onTestFinished(() => void listener.close())
  /** Connects a client that sends only the first byte of a handshake. */
  const stall = async () => {
    const socket = connect(listener.address).on('error', () => undefined)
    onTestFinished(() => void socket.destroy())
    const closed = new Promise((resolve) => socket.resume().once('close', resolve))
    socket.write(Uint8Array.of(22))
    await once(server, 'connection')
    return { socket, closed }
  }
  return { listener, stall }
}

test('closing the listener aborts pending handshakes but keeps established connections', async () => {
  const { listener, stall } = await listening(NEVER_MS)
  const served = connectTls({ ...listener.address, rejectUnauthorized: false })
  served.write('before')
  await once(served, 'data')
  const stalled = await stall()

  const closing = listener.close()
  await stalled.closed
  served.end('after')
  expect(String(await once(served, 'data'))).toBe('after')
  await closing
})

test('disconnects a client whose handshake stalls', async () => {
  const { stall } = await listening(20)
  const { socket, closed } = await stall()
  await closed
  expect(socket.destroyed).toBe(true)
})

test('rejects new connections while 256 handshakes are pending', async () => {
  const { listener, stall } = await listening(NEVER_MS)
  const isAccepted = () =>
    new Promise<boolean>((resolve) => {
      const client = connectTls({ ...listener.address, rejectUnauthorized: false })
      client.on('error', () => resolve(false)).resume()
      client.once('secureConnect', () => client.end(() => resolve(true)))
    })
  const stalled = []
  while (stalled.length < 256) stalled.push(await stall())
  expect(await isAccepted()).toBe(false)
  for (const { socket } of stalled) socket.destroy()
  await expect.poll(isAccepted, { timeout: 30_000 }).toBe(true)
})
