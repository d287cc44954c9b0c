import real from 'node:tls'
import { refusal } from '../../host/errors.ts'
import type { Sandbox } from '../../host/sandbox.ts'
import { callable } from '../ancestor.ts'
import { simulated } from '../refused.ts'
import type { NetClasses } from './net.ts'
import { normalizeArguments } from './ports.ts'
import { SimulatedSocket, type SocketOptions, TAKE_OVER } from './socket.ts'

interface TlsOptions extends SocketOptions {
  readonly socket?: SimulatedSocket
  readonly isServer?: boolean
  readonly servername?: string
  readonly requestCert?: boolean
  readonly ALPNProtocols?: unknown
}

export type TlsSocketClass = new (socket?: SimulatedSocket, options?: TlsOptions) => SimulatedSocket

const SHARED = [
  'checkServerIdentity',
  'convertALPNProtocols',
  'createSecureContext',
  'getCACertificates',
  'getCiphers',
  'SecureContext',
]
const CIPHER = 'TLS_AES_256_GCM_SHA384'

/** `node:tls` without handshake or encryption, so that reports can show the traffic. Every peer is trusted. */
export function tlsOf(net: NetClasses, sandbox: Sandbox): object {
  const { TLSSocket, Server } = sandbox.classesOf(tlsClasses, net)
  const connect = (...items: unknown[]): SimulatedSocket => {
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
  const createServer = (...items: unknown[]): object => new Server(...items)
  return simulated('tls', real, { TLSSocket, Server, connect, createServer, rootCertificates: [] }, SHARED)
}

function tlsClasses(net: () => NetClasses): { TLSSocket: TlsSocketClass; Server: NetClasses['Server'] } {
  const TLSSocket = tlsSocketOf(net().Socket)
  return { TLSSocket, Server: secureServerOf(net().Server, TLSSocket, 'secureConnection') }
}

/** A server whose connections are TLS sockets. `mainEvent` is the event of the listener in the constructor. */
export function secureServerOf(
  Plain: NetClasses['Server'],
  TLSSocket: TlsSocketClass,
  mainEvent: string,
): NetClasses['Server'] {
  class Server extends Plain {
    readonly #options: TlsOptions

    constructor(...items: unknown[]) {
      const options = (typeof items[0] === 'function' ? {} : (items[0] ?? {})) as TlsOptions
      super(options)
      this.#options = {
        isServer: true,
        requestCert: Boolean(options.requestCert),
        ALPNProtocols: options.ALPNProtocols,
      }
      const listener = items.find((item) => typeof item === 'function')
      if (listener !== undefined) this.on(mainEvent, listener as () => void)
    }

    override emit(event: string | symbol, ...items: unknown[]): boolean {
      if (event !== 'connection') return super.emit(event, ...items)
      const socket = Object.assign(new TLSSocket(items[0] as SimulatedSocket, this.#options), { server: this })
      super.emit('connection', socket)
      return super.emit('secureConnection', socket)
    }

    addContext(): void {}

    setSecureContext(): void {}
  }
  return callable(Server)
}

function tlsSocketOf(Socket: NetClasses['Socket']): TlsSocketClass {
  class TLSSocket extends Socket {
    readonly encrypted = true
    authorized = false
    authorizationError = null
    alpnProtocol: unknown = false
    servername: string | false = false
    readonly #plain: SimulatedSocket | undefined
    readonly #options: TlsOptions

    constructor(plain?: SimulatedSocket, options: TlsOptions = {}) {
      const isSocket = plain instanceof SimulatedSocket
      super(isSocket ? { allowHalfOpen: plain.allowHalfOpen } : options)
      this.#options = options
      // http2-wrapper wraps a dummy stream while it loads, to reach one of Node's internal classes.
      if (plain && !isSocket) return new real.TLSSocket(plain) as never
      this.#plain = plain ?? undefined
      const { isServer, requestCert, servername, ALPNProtocols: protocols } = options
      this.authorized = !isServer || requestCert === true
      this.servername = servername ?? false
      if (Array.isArray(protocols))
        this.alpnProtocol = protocols.includes('http/1.1') ? 'http/1.1' : (protocols[0] ?? false)
      const secure = (): void => {
        if (!this.destroyed) this.emit('secure')
        if (!this.destroyed && !isServer) this.emit('secureConnect')
      }
      if (!isSocket || plain.pending) this.on('connect', () => process.nextTick(secure))
      else process.nextTick(secure)
      if (isSocket) this[TAKE_OVER](plain)
    }

    override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
      super._destroy(error, done)
      this.#plain?.destroy()
    }

    getPeerCertificate(): object {
      if (this.#options.isServer && this.#options.requestCert)
        throw refusal(
          'authentication by client certificate',
          'Simulated TLS has no certificates. Turn off requestCert in tests.',
        )
      return {}
    }

    getPeerX509Certificate(): void {
      this.getPeerCertificate()
    }

    getCertificate(): object {
      return {}
    }

    getCipher(): object {
      return { name: CIPHER, standardName: CIPHER, version: this.getProtocol() }
    }

    getProtocol(): string {
      return 'TLSv1.3'
    }

    isSessionReused(): boolean {
      return false
    }

    getSession(): void {}

    setSession(): void {}

    setServername(): void {}

    disableRenegotiation(): void {}
  }
  return callable(TLSSocket)
}
