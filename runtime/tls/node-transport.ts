import { lookup } from 'node:dns/promises'
import type { Socket } from 'node:net'
import { connect, createServer, type TLSSocket, type TlsOptions } from 'node:tls'
import type { Address, Millis, NodeId } from '../../sim/machine/machine.ts'
import { type Log, silentLog } from '../log/log.ts'
import { numericHost } from '../net/addresses/address-text.ts'
import { addressOfUrl } from '../net/addresses/node-url.ts'
import type { StreamListener, StreamTransport } from '../net/streams/stream-transport.ts'
import {
  type CertificateOptions,
  MEMBER,
  nodeCertificates,
  type NodeCertificates,
  CLIENT,
} from './node-certificates.ts'
import { listenTls } from './tls-listener.ts'
import { readKey } from './key-file.ts'

const HANDSHAKE_MS: Millis = 10_000
/** Renews certificates long before they expire, and reloads a custom certificate from disk. */
const RENEW_EVERY_MS: Millis = 3_600_000

export interface NodeTransportOptions extends CertificateOptions {
  readonly log: Log
  /** Rejects connections without a cluster certificate instead of treating them as clients. */
  readonly requiresCertificate?: boolean
}

export interface NodeTransport extends StreamTransport {
  /** Like `listen`, but treats every connection as a client, whatever its certificate. */
  readonly listenForClients: StreamTransport['listen']
  /** Issues the node's certificate. Listening does this too; a node that only connects must call it first. */
  readonly issueCertificate: () => Promise<void>
}

export interface MutualTlsOptions {
  /** The cluster key, from `createClusterKey`. Every node needs a copy of the same file. */
  readonly keyFile: string
}

/** The transport behind the `tls` option of `hostMachine`. Use it directly to combine TLS with `sharedPort`. */
export async function mutualTls(
  self: NodeId,
  { keyFile }: MutualTlsOptions,
  log: Log = silentLog,
): Promise<StreamTransport> {
  if (readKey(keyFile) === undefined) {
    throw new Error(
      `The cluster key ${keyFile} does not exist. Create it once with createClusterKey() and copy it to every host.`,
    )
  }
  const transport = nodeTransport({ url: self, keyFile, log, requiresCertificate: true })
  await transport.issueCertificate()
  return transport
}

/**
 * TLS for all of a node's connections. Peers authenticate with cluster certificates that contain their names, and must
 * connect from the address in their name if it is a URL. Any other connection is treated as a client.
 */
export function nodeTransport(options: NodeTransportOptions): NodeTransport {
  const { log, requiresCertificate = false } = options
  const peers = new WeakMap<Socket, NodeId>()
  let certificates: NodeCertificates | undefined

  const issueCertificate = async (): Promise<void> => {
    certificates = await nodeCertificates(options)
  }

  const identifyPeer = async (socket: TLSSocket): Promise<void> => {
    // A resumed session reports `authorized` even if the original session had no client certificate.
    if (!socket.authorized || socket.isSessionReused()) return
    const name = nameOn(socket)
    if (name === CLIENT) return
    // The source address can be checked only if node names are URLs.
    if (addressOfUrl(options.url) === undefined || (await isAt(name, socket.remoteAddress))) peers.set(socket, name)
    else log.warn({ name, from: socket.remoteAddress }, 'rejected a node whose address does not match its certificate')
  }

  const listen = async (
    address: Address,
    tlsOptions: TlsOptions,
    onSocket: (socket: TLSSocket) => void,
  ): Promise<StreamListener> => {
    const server = createServer({
      ...tlsOptions,
      handshakeTimeout: HANDSHAKE_MS,
      SNICallback: (name, use) => use(null, name === MEMBER ? certificates!.toMembers : undefined),
    })
    const renew = async (): Promise<void> => {
      await issueCertificate()
      server.setSecureContext(certificates!.toClients)
    }
    await renew()
    const listener = await listenTls(address, server, onSocket)
    const renewing = setInterval(() => {
      renew().catch((error: unknown) => log.error({}, `its certificate can't be renewed: ${String(error)}`))
    }, RENEW_EVERY_MS)
    return {
      address: listener.address,
      close: () => {
        clearInterval(renewing)
        return listener.close()
      },
    }
  }

  return {
    issueCertificate,
    connected: 'secureConnect',
    peerAt: (socket) => peers.get(socket),
    connect: (address, localAddress, lookUp) => {
      // Fails unless the other end has a certificate of the cluster.
      const socket = connect({
        ...address,
        ...(localAddress !== undefined && { localAddress }),
        lookup: lookUp,
        secureContext: certificates!.toMembers,
        servername: MEMBER,
      })
      socket.setNoDelay()
      return socket.once('secureConnect', () => peers.set(socket, nameOn(socket)))
    },
    listen: (address, onSocket) =>
      listen(address, { requestCert: true, rejectUnauthorized: requiresCertificate }, (socket) => {
        void identifyPeer(socket).then(() => socket.destroyed || onSocket(socket))
      }),
    listenForClients: (address, onSocket) => listen(address, {}, onSocket),
  }
}

/** The name on a certificate that has been verified. */
function nameOn(socket: TLSSocket): NodeId {
  return String(socket.getPeerCertificate().subject.CN)
}

async function isAt(name: NodeId, remote = ''): Promise<boolean> {
  const place = addressOfUrl(name)
  if (place === undefined) return false
  const found = await lookup(place.host, { all: true }).catch(() => [])
  return found.some(({ address }) => address === numericHost(remote))
}
