import type { SecureContext, SecureContextOptions } from 'node:tls'
import { codedError } from '../../host/errors.ts'
import { callable } from '../ancestor.ts'
import type { NetClasses } from '../sockets/net.ts'
import type { Network } from '../sockets/network.ts'
import type { SimulatedSocket } from '../sockets/socket.ts'
import { createSecureContext, type Credentials, credentialsOf } from './credentials.ts'
import type { TlsOptions } from './handshake.ts'
import { CREDENTIALS, type TlsSocketClass, type TlsSocketOptions } from './tls-socket.ts'

type Listener = (...items: unknown[]) => void

const HANDSHAKE_TIMEOUT_MS = 120_000

/** A server that turns its connections into TLS sockets. `Plain` is the server of `node:net` or of `node:http`. */
export function secureServerOf(
  Plain: NetClasses['Server'],
  TLSSocket: TlsSocketClass,
  network: () => Network,
  protocol: 'tls' | 'https',
): NetClasses['Server'] {
  class Server extends Plain {
    readonly #network = network()
    readonly #options: TlsOptions
    readonly #namedContexts: (readonly [name: RegExp, context: SecureContext])[] = []
    #credentials!: Credentials

    constructor(...items: unknown[]) {
      const options = (typeof items[0] === 'function' ? {} : (items[0] ?? {})) as TlsOptions
      super(options)
      const isHttps = protocol === 'https'
      this.#options = {
        isServer: true,
        requestCert: options.requestCert === true,
        rejectUnauthorized: options.rejectUnauthorized !== false,
        handshakeTimeout: options.handshakeTimeout || HANDSHAKE_TIMEOUT_MS,
        ALPNProtocols: options.ALPNProtocols ?? (isHttps ? ['http/1.1'] : undefined),
        ALPNCallback: options.ALPNCallback,
        SNICallback: options.SNICallback ?? ((name, use) => use(null, this.#contextFor(name))),
      }
      this.setSecureContext(options)
      if (options.SNICallback) this.#network.program.ctx.kernel.offerCertificate()
      // The listeners of an HTTP server take a connection only after its handshake.
      for (const listener of this.listeners('connection')) this.on('secureConnection', listener as Listener)
      this.removeAllListeners('connection')
      this.on('connection', (plain) => this.#accept(plain as SimulatedSocket))
      if (isHttps) this.on('tlsClientError', (error, socket) => this.emit('clientError', error, socket))
      const listener = items.find((item) => typeof item === 'function')
      if (listener !== undefined) this.on(isHttps ? 'request' : 'secureConnection', listener as Listener)
    }

    #accept(plain: SimulatedSocket): void {
      const options: TlsSocketOptions = { ...this.#options, [CREDENTIALS]: this.#credentials }
      const socket = Object.assign(new TLSSocket(plain, options), { server: this })
      if (this.#network.program.ctx.kernel.hasCertificate()) this.#awaitHandshake(socket)
      else this.emit('secureConnection', socket)
    }

    #awaitHandshake(socket: SimulatedSocket): void {
      const { timers } = this.#network
      let hasReported = false
      const report = (error: Error): void => {
        if (!hasReported) this.emit('tlsClientError', error, socket)
        hasReported = true
      }
      const reportTimeout = (): void => {
        report(codedError('ERR_TLS_HANDSHAKE_TIMEOUT', 'TLS handshake timeout'))
        if (protocol === 'https' && this.listenerCount('clientError') === 0) socket.destroy()
      }
      const timeout = timers.setTimeout(reportTimeout, this.#options.handshakeTimeout).unref()
      const reportClose = (): void => {
        timers.clear(timeout)
        report(codedError('ECONNRESET', 'socket hang up'))
      }
      socket.on('error', report).on('close', reportClose)
      socket.once('secure', () => {
        timers.clear(timeout)
        socket.off('error', report).off('close', reportClose)
        this.emit('secureConnection', socket)
      })
    }

    #contextFor(servername: string): SecureContext | undefined {
      return this.#namedContexts.findLast(([name]) => name.test(servername))?.[1]
    }

    addContext(name: string, given: SecureContext | SecureContextOptions): void {
      const pattern = name.split('*').map(RegExp.escape).join('[^.]*')
      this.#namedContexts.push([new RegExp(`^${pattern}$`), 'context' in given ? given : createSecureContext(given)])
      this.#network.program.ctx.kernel.offerCertificate()
    }

    setSecureContext(options: SecureContextOptions): void {
      this.#credentials = credentialsOf(options)
      if (this.#credentials.chain.length > 0) this.#network.program.ctx.kernel.offerCertificate()
    }
  }
  return callable(Server)
}
