/** Recognises a server by the first bytes of a connection, so that no driver or URL needs to be known. */
import type { Socket } from 'node:net'
import { isLoopback, STORES } from '../../stores/databases/stores.ts'
import type { Side } from '../../sim/protocols/decoder.ts'
import { isSmtpGreeting, isSmtpHello } from '../../sim/protocols/smtp.ts'
import type { AgentSettings, Peer } from './protocol.ts'

export type Target = Pick<Peer, 'host' | 'port'>

const HTTP_REQUEST = /^[A-Z-]+ \S+ HTTP\/1/
/** Longer than the request line that servers accept by default. */
const MAX_REQUEST_LINE_BYTES = 16_384

/** Reads the parameters of `net.connect` or `tls.connect`. */
export function targetOf(parameters: readonly unknown[]): Target {
  const [first, second] = parameters
  const isPath = typeof first === 'string' && Number.isNaN(Number(first))
  const positional = isPath ? { path: first } : { port: first, host: typeof second === 'string' ? second : undefined }
  const options = parameters.find((one) => typeof one === 'object')
  const { path, host, port } = { ...positional, ...options } as { path?: string; host?: string; port?: unknown }
  return path ? { host: path, port: 0 } : { host: host || 'localhost', port: Number(port) }
}

export function nameOf({ host, port }: Target): string {
  return port === 0 ? host : `${host}:${port}`
}

export function unknownPeer(target: Target): Peer {
  return { ...target, address: target.host, protocol: 'other', isRelayed: false }
}

export function isStoreGreeting(bytes: Buffer): boolean {
  return Object.values(STORES).some(({ opening }) => opening?.('server', bytes) === 'greeting')
}

export function hashesPassword({ protocol, isRelayed }: Peer): boolean {
  return isRelayed && STORES[protocol as keyof typeof STORES].hashesPassword === true
}

export function readRequestLine(bytes: Buffer): string | undefined {
  return HTTP_REQUEST.exec(bytes.toString('latin1', 0, MAX_REQUEST_LINE_BYTES))?.[0]
}

export function recognisePeer(
  target: Target,
  socket: Socket,
  side: Side,
  bytes: Buffer,
  settings: AgentSettings,
): Peer {
  const peer = { ...unknownPeer(target), address: socket.remoteAddress ?? target.host }
  if (isSmtpGreeting(bytes) || isSmtpHello(bytes)) return { ...peer, protocol: 'smtp' }
  if (readRequestLine(bytes) !== undefined) return { ...peer, protocol: 'http' }
  for (const { kind: protocol, opening } of Object.values(STORES)) {
    const form = opening?.(side, bytes)
    if (form === undefined) continue
    const subject = nameOf(target)
    const isLocal = target.port === 0 || isLoopback(peer.address)
    if (!isLocal && !settings.allowsRemoteDatabase)
      return { ...peer, protocol, obstacle: { kind: 'remote database', subject } }
    if (form === 'encrypted' || 'encrypted' in socket)
      return { ...peer, protocol, obstacle: { kind: 'encrypted database', subject } }
    return { ...peer, protocol, isRelayed: true }
  }
  return peer
}
