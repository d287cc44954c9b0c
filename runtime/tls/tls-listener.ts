import type { Socket } from 'node:net'
import type { Server, TLSSocket } from 'node:tls'
import type { Address } from '../../sim/machine/machine.ts'
import { closeWithError } from '../net/close-with-error.ts'
import { Newcomers } from '../net/streams/newcomers.ts'
import { tcp, type StreamListener } from '../net/streams/stream-transport.ts'

/** The first byte of a TLS handshake. */
const HANDSHAKE = 22
const MAX_HANDSHAKES = 256

/** Accepts connections and passes them on after their TLS handshake. Plain HTTP requests get an explanatory error. */
export async function listenTls(
  address: Address,
  server: Server,
  onSocket: (socket: TLSSocket) => void,
): Promise<StreamListener> {
  const newcomers = new Newcomers()
  /** The connections that are still in their handshake. */
  const handshakes = new Map<string, Socket>()
  // Node reports a handshake timeout but leaves the socket open.
  server.on('tlsClientError', (_error, socket) => socket.destroy())
  server.on('secureConnection', (socket) => {
    handshakes.delete(endsOf(socket))
    onSocket(socket)
  })
  const shakeHands = (socket: Socket): void => {
    const ends = endsOf(socket)
    handshakes.set(ends, socket)
    socket.once('close', () => handshakes.get(ends) === socket && handshakes.delete(ends))
    server.emit('connection', socket)
  }
  const listener = await tcp.listen(address, (socket) =>
    newcomers.hear(socket, (first) => {
      if (first !== HANDSHAKE) {
        closeWithError(socket, '400 Bad Request', 'this port requires TLS: use https:// instead of http://')
      } else if (handshakes.size >= MAX_HANDSHAKES) socket.destroy()
      else shakeHands(socket)
    }),
  )
  return {
    address: listener.address,
    close: () => {
      newcomers.close()
      // The listener closes only after its last connection, and these have no other owner yet.
      for (const socket of handshakes.values()) socket.destroy()
      return listener.close()
    },
  }
}

/** A key that is the same for a TCP socket and the TLS socket that wraps it. */
function endsOf({ localAddress, remoteAddress, remotePort }: Socket): string {
  return `${localAddress} ${remoteAddress} ${remotePort}`
}
