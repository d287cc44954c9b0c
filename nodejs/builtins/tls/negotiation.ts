import { codedError, refusal } from '../../host/errors.ts'
import type { Program } from '../../host/program.ts'
import type { SimulatedSocket } from '../sockets/socket.ts'
import type { Reader, TcpHandle } from '../sockets/tcp-handle.ts'
import type { Certificate } from './certificates.ts'
import type { Credentials } from './credentials.ts'
import { type Agreement, beginAsClient, beginAsServer, type Party, protocolsIn, type TlsOptions } from './handshake.ts'
import { decodeRecord, encodeRecord } from './records.ts'

/**
 * Makes one socket secure. There is a handshake only if the server's node has a certificate. Otherwise the socket sends
 * nothing of its own and trusts its peer, so that a plain server or a simulated database can stand in for one with TLS.
 */
export class Negotiation {
  private readonly program: Program
  private readonly socket: SimulatedSocket
  private readonly options: TlsOptions
  private readonly credentials: Credentials
  private agreement: Agreement | undefined
  private hasHandshake = false
  /** The write or the end of the stream that waits for the agreement. */
  private heldOutput: ((error?: Error) => void) | undefined

  constructor(program: Program, socket: SimulatedSocket, options: TlsOptions, credentials: Credentials) {
    this.program = program
    this.socket = socket
    this.options = options
    this.credentials = credentials
    if (options.isServer && credentials.chain.length > 0) program.ctx.kernel.offerCertificate()
  }

  get isPending(): boolean {
    return this.agreement === undefined
  }

  get ownChain(): readonly Certificate[] {
    return this.agreement?.ownChain ?? this.credentials.chain
  }

  get peerChain(): readonly Certificate[] {
    const { isServer, requestCert } = this.options
    if (isServer && requestCert && !this.hasHandshake)
      throw refusal('a client certificate for a server that has none', 'Give the server a "cert" and a "key".')
    return this.agreement?.peerChain ?? []
  }

  /** Call it once the socket is connected. `host` is the name to which a client has connected. */
  begin(host: string): void {
    const handle = this.socket._handle!
    this.hasHandshake = this.options.isServer ? this.program.ctx.kernel.hasCertificate() : handle.peerHasCertificate
    if (this.hasHandshake) return this.shakeHands(handle, host)
    this.agree(agreementOnTrust(this.options))
    process.nextTick(() => this.announce())
  }

  /** Calls `output` once there is an agreement, or `fail` if the socket closes first. */
  whenAgreed(output: () => void, fail: (error: Error) => void): void {
    if (this.isPending) this.heldOutput = (error) => (error === undefined ? output() : fail(error))
    else output()
  }

  /** Call it when the socket is destroyed. */
  abandon(error: Error | null): void {
    if (this.heldOutput !== undefined) this.releaseOutput(error ?? closedEarlyError())
  }

  private shakeHands(handle: TcpHandle, host: string): void {
    const { program, socket, options, credentials } = this
    const { reader } = handle
    const party: Party = {
      program,
      options,
      credentials,
      send: (record) => handle.writeHandshake(encodeRecord(record)),
      fail: (error) => socket.destroy(error),
      succeed: (agreement) => {
        const { comingAlert } = agreement
        handle.reader = comingAlert === undefined ? reader : failingReader(() => socket.destroy(comingAlert))
        this.agree(agreement)
        this.announce()
      },
    }
    const receive = options.isServer ? beginAsServer(party) : beginAsClient(party, host)
    handle.reader = {
      onData: (bytes) => {
        const { record, byteLength = 0 } = decodeRecord(bytes) ?? {}
        receive(record)
        return byteLength
      },
      onEnd: () => socket.destroy(options.isServer ? undefined : disconnectedError()),
      onError: (error) => socket.destroy(error),
    }
    handle.reading = true
    handle.readStart()
  }

  private agree(agreement: Agreement): void {
    const { isAuthorized, authorizationError, protocol, servername } = agreement
    this.agreement = agreement
    Object.assign(this.socket, { authorized: isAuthorized, authorizationError, alpnProtocol: protocol, servername })
  }

  /** Listeners come before the held output, so that one which distrusts the peer can still keep it from being sent. */
  private announce(): void {
    const { socket } = this
    if (!socket.destroyed) socket.emit('secure')
    if (!socket.destroyed && !this.options.isServer) socket.emit('secureConnect')
    this.releaseOutput()
  }

  private releaseOutput(error?: Error): void {
    const held = this.heldOutput
    this.heldOutput = undefined
    held?.(error)
  }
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

function disconnectedError(): Error {
  return codedError('ECONNRESET', 'Client network socket disconnected before secure TLS connection was established')
}

function closedEarlyError(): Error {
  return codedError('ERR_SOCKET_CLOSED_BEFORE_CONNECTION', 'Socket closed before the connection was established')
}
