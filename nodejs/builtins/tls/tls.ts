import real from 'node:tls'
import { refusal } from '../../host/errors.ts'
import type { Sandbox } from '../../host/sandbox.ts'
import { simulated } from '../refused.ts'
import { connectBy, type NetClasses, netClassesOf } from '../sockets/net.ts'
import type { Network } from '../sockets/network.ts'
import { normalizeArguments } from '../sockets/ports.ts'
import { SimulatedSocket } from '../sockets/socket.ts'
import { createSecureContext } from './credentials.ts'
import type { TlsOptions } from './handshake.ts'
import { secureServerOf } from './tls-server.ts'
import { type TlsSocketClass, tlsSocketOf } from './tls-socket.ts'

interface TlsHost {
  readonly net: NetClasses
  readonly network: Network
}

const SHARED = ['checkServerIdentity', 'convertALPNProtocols', 'getCACertificates', 'getCiphers', 'SecureContext']

/** `node:tls` with certificates but without encryption, so that reports can show the traffic. */
export function tlsOf(network: Network, sandbox: Sandbox): object {
  const { TLSSocket, Server } = tlsClassesOf(network, sandbox)
  const connect = (...items: unknown[]): SimulatedSocket => connectSecurely(TLSSocket, items)
  const createServer = (...items: unknown[]): object => new Server(...items)
  const own = { TLSSocket, Server, connect, createServer, createSecureContext, rootCertificates: [] }
  return simulated('tls', real, own, SHARED)
}

/** Opens the connections of `fetch`, which do not pass through the modules that a program can patch. */
export function connectorOf(
  network: Network,
  sandbox: Sandbox,
): (options: object, isSecure: boolean) => SimulatedSocket {
  return (options, isSecure) =>
    isSecure
      ? connectSecurely(tlsClassesOf(network, sandbox).TLSSocket, [options])
      : connectBy(netClassesOf(network, sandbox).Socket, [options])
}

function connectSecurely(TLSSocket: TlsSocketClass, items: readonly unknown[]): SimulatedSocket {
  const [target, connected] = normalizeArguments<TlsOptions>(items)
  const options: TlsOptions = { ...target, ...items.slice(1).find((item) => typeof item === 'object') }
  if (options.socket && !(options.socket instanceof SimulatedSocket))
    throw refusal('TLS over a stream that is not a socket', 'Pass a net.Socket, or a host and port.')
  const socket = new TLSSocket(options.socket, options)
  if (connected !== null) socket.once('secureConnect', connected)
  if (options.socket) return socket
  if (options.timeout) socket.setTimeout(options.timeout)
  return socket.connect(options)
}

function tlsClassesOf(network: Network, sandbox: Sandbox): ReturnType<typeof tlsClasses> {
  return sandbox.classesOf(tlsClasses, { net: netClassesOf(network, sandbox), network })
}

function tlsClasses(host: () => TlsHost): { TLSSocket: TlsSocketClass; Server: NetClasses['Server'] } {
  const network = (): Network => host().network
  const TLSSocket = tlsSocketOf(host().net.Socket, network)
  return { TLSSocket, Server: secureServerOf(host().net.Server, TLSSocket, network, 'tls') }
}
