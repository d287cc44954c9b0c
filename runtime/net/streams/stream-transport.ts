import { connect, createServer, type LookupFunction, type Server, type Socket } from 'node:net'
import type { Address, NodeId } from '../../../sim/machine/machine.ts'
import { listenError } from '../addresses/listen-error.ts'

/** Creates the sockets for streams, such as TCP or TLS. */
export interface StreamTransport {
  /** `localAddress` is the IP address to connect from, if it matters. `lookup` resolves a host name. */
  readonly connect: (address: Address, localAddress?: string, lookup?: LookupFunction) => Socket
  /** The socket event that signals an established connection. Default: `connect`. */
  readonly connected?: 'secureConnect'
  /**
   * Returns the authenticated node at the other end, or undefined for anyone else. If this is defined, peers must use
   * their authenticated name, and datagrams travel over streams because UDP is not authenticated.
   */
  readonly peerAt?: (socket: Socket) => NodeId | undefined
  /** Resolves once the server listens, or rejects if it cannot. */
  readonly listen: (address: Address, onSocket: (socket: Socket) => void) => Promise<StreamListener>
}

export interface StreamListener {
  readonly address: Address
  /** Stops accepting connections. Existing ones stay open. */
  readonly close: () => Promise<void>
}

/** Plain TCP. */
export const tcp: StreamTransport = {
  connect: ({ host, port }, localAddress, lookup) => connect({ host, port, localAddress, lookup, noDelay: true }),
  listen: (address, onSocket) => {
    const server = createServer({ noDelay: true }, onSocket)
    return new Promise((resolve, reject) => {
      const refuse = (error: Error): void => reject(listenError(address, error))
      server.once('error', refuse)
      server.listen({ host: address.host, port: address.port, ipv6Only: true }, () => {
        server.off('error', refuse)
        // Accept errors, such as running out of file descriptors, are temporary and must not crash the node.
        server.on('error', () => undefined)
        resolve({ address: { host: address.host, port: portOf(server) }, close: () => closed(server) })
      })
    })
  },
}

function portOf(server: Server): number {
  const address = server.address()
  return typeof address === 'object' && address !== null ? address.port : 0
}

function closed(server: Server): Promise<void> {
  return new Promise((resolve) => server.close(() => resolve()))
}
