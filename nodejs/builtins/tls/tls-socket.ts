import { X509Certificate } from 'node:crypto'
import real from 'node:tls'
import { adopt } from '../../host/realm/adopt.ts'
import { callable } from '../ancestor.ts'
import type { NetClasses } from '../sockets/net.ts'
import type { Network } from '../sockets/network.ts'
import { SimulatedSocket, TAKE_OVER } from '../sockets/socket.ts'
import type { Certificate } from './certificates.ts'
import { type Credentials, credentialsOf } from './credentials.ts'
import type { TlsOptions } from './handshake.ts'
import { Negotiation } from './negotiation.ts'

/** A server passes its credentials under this key, so that they are not read again for each connection. */
export const CREDENTIALS = Symbol('credentials')

export type TlsSocketOptions = TlsOptions & { readonly [CREDENTIALS]?: Credentials }
export type TlsSocketClass = new (socket?: SimulatedSocket, options?: TlsSocketOptions) => SimulatedSocket

type Done = (error?: Error | null) => void

const CIPHER = 'TLS_AES_256_GCM_SHA384'
const PROTOCOL = 'TLSv1.3'

/** The methods about ciphers and sessions, neither of which is simulated. */
const CONSTANT_METHODS = {
  getCipher: (): object => ({ name: CIPHER, standardName: CIPHER, version: PROTOCOL }),
  getProtocol: (): string => PROTOCOL,
  isSessionReused: (): boolean => false,
  getSession: (): void => {},
  setSession: (): void => {},
  setServername: (): void => {},
  disableRenegotiation: (): void => {},
}

export function tlsSocketOf(Socket: NetClasses['Socket'], network: () => Network): TlsSocketClass {
  class TLSSocket extends Socket {
    readonly encrypted = true
    authorized = false
    authorizationError: string | null = null
    alpnProtocol: string | false | null = null
    servername: string | false | null = null
    readonly #plain: SimulatedSocket | undefined
    readonly #negotiation: Negotiation

    constructor(plain?: SimulatedSocket, options: TlsSocketOptions = {}) {
      const isSocket = plain instanceof SimulatedSocket
      const credentials = options[CREDENTIALS] ?? credentialsOf(options)
      super(isSocket ? { allowHalfOpen: plain.allowHalfOpen } : options)
      this.#negotiation = new Negotiation(network().program, this, options, credentials)
      // http2-wrapper wraps a dummy stream while it loads, to reach one of Node's internal classes.
      if (plain && !isSocket) return new real.TLSSocket(plain) as never
      this.#plain = plain ?? undefined
      if (isSocket) this[TAKE_OVER](plain)
      const begin = (): void => this.#negotiation.begin(options.host || (plain ?? this)._host || 'localhost')
      if (this.pending) this.prependListener('connect', begin)
      else begin()
    }

    override _write(chunk: Uint8Array | string, encoding: BufferEncoding, done: Done): void {
      this.#negotiation.whenAgreed(() => super._write(chunk, encoding, done), done)
    }

    override _writev(chunks: Parameters<SimulatedSocket['_writev']>[0], done: Done): void {
      this.#negotiation.whenAgreed(() => super._writev(chunks, done), done)
    }

    override _final(done: Done): void {
      this.#negotiation.whenAgreed(() => super._final(done), done)
    }

    override _destroy(error: Error | null, done: Done): void {
      super._destroy(error, done)
      this.#plain?.destroy()
      this.#negotiation.abandon(error)
    }

    get secureConnecting(): boolean {
      return this.#negotiation.isPending
    }

    getPeerCertificate(isDetailed = false): object {
      const { peerChain } = this.#negotiation
      return adopt(isDetailed ? describeChain(peerChain) : (peerChain[0]?.describe() ?? {}))
    }

    getPeerX509Certificate(): X509Certificate | undefined {
      return copyOf(this.#negotiation.peerChain[0])
    }

    getCertificate(): object {
      return adopt(this.#negotiation.ownChain[0]?.describe() ?? {})
    }

    getX509Certificate(): X509Certificate | undefined {
      return copyOf(this.#negotiation.ownChain[0])
    }
  }
  Object.assign(TLSSocket.prototype, CONSTANT_METHODS)
  return callable(TLSSocket)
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
