import { X509Certificate } from 'node:crypto'
import real from 'node:tls'
import { codedError, refusal } from '../../host/errors.ts'
import { adopt } from '../../host/realm/adopt.ts'
import { callable } from '../ancestor.ts'
import type { NetClasses } from '../sockets/net.ts'
import type { Network } from '../sockets/network.ts'
import { SimulatedSocket, TAKE_OVER } from '../sockets/socket.ts'
import type { Reader, TcpHandle } from '../sockets/tcp-handle.ts'
import type { Certificate } from './certificates.ts'
import { type Credentials, credentialsOf } from './credentials.ts'
import { type Agreement, beginAsClient, beginAsServer, type Party, protocolsIn, type TlsOptions } from './handshake.ts'
import { decodeRecord, encodeRecord } from './records.ts'

/** A server passes its credentials under this key, so that they are not read again for each connection. */
export const CREDENTIALS = Symbol('credentials')

export type TlsSocketOptions = TlsOptions & { readonly [CREDENTIALS]?: Credentials }
export type TlsSocketClass = new (socket?: SimulatedSocket, options?: TlsSocketOptions) => SimulatedSocket

type Done = (error?: Error | null) => void

const CIPHER = 'TLS_AES_256_GCM_SHA384'

/**
 * `tls.TLSSocket`. It shakes hands only if the server's node has a certificate. Otherwise it sends nothing of its own
 * and trusts its peer, so that a plain server or a simulated database can stand in for one with TLS.
 */
export function tlsSocketOf(Socket: NetClasses['Socket'], network: () => Network): TlsSocketClass {
  class TLSSocket extends Socket {
    readonly encrypted = true
    authorized = false
    authorizationError: string | null = null
    alpnProtocol: string | false | null = null
    servername: string | false | null = null
    readonly #network = network()
    readonly #plain: SimulatedSocket | undefined
    readonly #options: TlsOptions
    readonly #credentials: Credentials
    #agreement: Agreement | undefined
    #isShakingHands = false
    #hasShakenHands = false
    /** The write or the end of the stream that waits for the handshake. */
    #heldOutput: ((error?: Error) => void) | undefined

    constructor(plain?: SimulatedSocket, options: TlsSocketOptions = {}) {
      const isSocket = plain instanceof SimulatedSocket
      const credentials = options[CREDENTIALS] ?? credentialsOf(options)
      super(isSocket ? { allowHalfOpen: plain.allowHalfOpen } : options)
      this.#options = options
      this.#credentials = credentials
      // http2-wrapper wraps a dummy stream while it loads, to reach one of Node's internal classes.
      if (plain && !isSocket) return new real.TLSSocket(plain) as never
      this.#plain = plain ?? undefined
      if (options.isServer && credentials.chain.length > 0) this.#network.program.ctx.kernel.offerCertificate()
      if (isSocket) this[TAKE_OVER](plain)
      if (this.pending) this.prependListener('connect', () => this.#begin())
      else this.#begin()
    }

    #begin(): void {
      const handle = this._handle!
      const { isServer = false } = this.#options
      if (isServer ? this.#network.program.ctx.kernel.hasCertificate() : handle.peerHasCertificate) {
        this.#shakeHands(handle)
        return
      }
      this.#agree(agreementOnTrust(this.#options))
      process.nextTick(() => this.#announce())
    }

    #shakeHands(handle: TcpHandle): void {
      const { isServer, host } = this.#options
      const { reader } = handle
      const party: Party = {
        program: this.#network.program,
        options: this.#options,
        credentials: this.#credentials,
        send: (record) => handle.writeHandshake(encodeRecord(record)),
        fail: (error) => this.destroy(error),
        succeed: (agreement) => {
          const { comingAlert } = agreement
          handle.reader = comingAlert === undefined ? reader : failingReader(() => this.destroy(comingAlert))
          this.#isShakingHands = false
          this.#hasShakenHands = true
          this.#agree(agreement)
          this.#announce()
          this.#releaseOutput()
        },
      }
      this.#isShakingHands = true
      const receive = isServer ? beginAsServer(party) : beginAsClient(party, host || this.#plain?._host || 'localhost')
      handle.reader = {
        onData: (bytes) => {
          const { record, byteLength = 0 } = decodeRecord(bytes) ?? {}
          receive(record)
          return byteLength
        },
        onEnd: () => this.destroy(isServer ? undefined : disconnectedError()),
        onError: (error) => this.destroy(error),
      }
      handle.reading = true
      handle.readStart()
    }

    #agree(agreement: Agreement): void {
      this.#agreement = agreement
      this.authorized = agreement.isAuthorized
      this.authorizationError = agreement.authorizationError
      this.alpnProtocol = agreement.protocol
      this.servername = agreement.servername
    }

    #announce(): void {
      if (!this.destroyed) this.emit('secure')
      if (!this.destroyed && !this.#options.isServer) this.emit('secureConnect')
    }

    #afterHandshake(output: () => void, done: Done): void {
      // Until it is connected, it does not know whether there will be a handshake.
      if (this.connecting) this.once('connect', () => this.#afterHandshake(output, done))
      if (this.connecting || this.#isShakingHands) this.#heldOutput = (error) => (error ? done(error) : output())
      else {
        this.#heldOutput = undefined
        output()
      }
    }

    #releaseOutput(error?: Error): void {
      const held = this.#heldOutput
      this.#heldOutput = undefined
      held?.(error)
    }

    override _write(chunk: Uint8Array | string, encoding: BufferEncoding, done: Done): void {
      this.#afterHandshake(() => super._write(chunk, encoding, done), done)
    }

    override _writev(chunks: Parameters<SimulatedSocket['_writev']>[0], done: Done): void {
      this.#afterHandshake(() => super._writev(chunks, done), done)
    }

    override _final(done: Done): void {
      this.#afterHandshake(() => super._final(done), done)
    }

    override _destroy(error: Error | null, done: Done): void {
      super._destroy(error, done)
      this.#plain?.destroy()
      if (this.#heldOutput !== undefined) this.#releaseOutput(error ?? closedEarlyError())
    }

    get secureConnecting(): boolean {
      return this.#agreement === undefined
    }

    getPeerCertificate(isDetailed = false): object {
      const chain = this.#peerChain()
      return adopt(isDetailed ? describeChain(chain) : (chain[0]?.describe() ?? {}))
    }

    getPeerX509Certificate(): X509Certificate | undefined {
      return copyOf(this.#peerChain()[0])
    }

    #peerChain(): readonly Certificate[] {
      const { isServer, requestCert } = this.#options
      if (isServer && requestCert && !this.#hasShakenHands && !this.#isShakingHands)
        throw refusal('a client certificate for a server that has none', 'Give the server a "cert" and a "key".')
      return this.#agreement?.peerChain ?? []
    }

    getCertificate(): object {
      return adopt((this.#agreement?.ownChain ?? this.#credentials.chain)[0]?.describe() ?? {})
    }

    getX509Certificate(): X509Certificate | undefined {
      return copyOf((this.#agreement?.ownChain ?? this.#credentials.chain)[0])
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

/** What a socket reports if there is no handshake. */
function agreementOnTrust({ isServer, requestCert, servername, ALPNProtocols }: TlsOptions): Agreement {
  const protocols = protocolsIn(ALPNProtocols)
  return {
    servername: servername ?? false,
    protocol: protocols.includes('http/1.1') ? 'http/1.1' : (protocols[0] ?? false),
    ownChain: [],
    peerChain: [],
    isAuthorized: !isServer || requestCert === true,
    authorizationError: null,
  }
}

function failingReader(fail: () => void): Reader {
  return { onData: (bytes) => bytes.length, onEnd: fail, onError: fail }
}

/** As in Node, a root is its own issuer. */
function describeChain(chain: readonly Certificate[]): object {
  const described = chain.map((certificate) => certificate.describe())
  for (const [index, fields] of described.entries()) {
    const issuerCertificate = described[index + 1] ?? (chain[index]!.isSelfIssued ? fields : undefined)
    if (issuerCertificate !== undefined) Object.assign(fields, { issuerCertificate })
  }
  return described[0] ?? {}
}

function copyOf(certificate: Certificate | undefined): X509Certificate | undefined {
  return certificate && new X509Certificate(certificate.x509.raw)
}

function disconnectedError(): Error {
  return codedError('ECONNRESET', 'Client network socket disconnected before secure TLS connection was established')
}

function closedEarlyError(): Error {
  return codedError('ERR_SOCKET_CLOSED_BEFORE_CONNECTION', 'Socket closed before the connection was established')
}
