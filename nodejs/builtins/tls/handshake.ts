/** The two sides of a handshake, which takes the round trips of TLS 1.3 and agrees on no keys. */
import real, { type PeerCertificate, type SecureContext } from 'node:tls'
import { codedError } from '../../host/errors.ts'
import type { Program } from '../../host/program.ts'
import { adopt } from '../../host/realm/adopt.ts'
import type { SimulatedSocket, SocketOptions } from '../sockets/socket.ts'
import { type Certificate, certificateOf, chainOf, findRefusal, REFUSALS } from './certificates.ts'
import { type CredentialOptions, type Credentials, credentialsOf } from './credentials.ts'
import type { ClientHello, HandshakeRecord, ServerHello } from './records.ts'

export interface TlsOptions extends SocketOptions, CredentialOptions {
  readonly socket?: SimulatedSocket
  readonly isServer?: boolean
  readonly servername?: string | undefined
  readonly requestCert?: boolean
  readonly rejectUnauthorized?: boolean
  readonly handshakeTimeout?: number
  readonly ALPNProtocols?: unknown
  readonly ALPNCallback?: ((offer: { servername: unknown; protocols: string[] }) => string | undefined) | undefined
  readonly SNICallback?: (name: string, use: (error: Error | null, context?: SecureContext) => void) => void
  readonly checkServerIdentity?: (name: string, certificate: PeerCertificate) => Error | undefined
}

/** What a handshake has established. */
export interface Agreement {
  readonly servername: string | false
  readonly protocol: string | false
  readonly ownChain: readonly Certificate[]
  readonly peerChain: readonly Certificate[]
  readonly isAuthorized: boolean
  readonly authorizationError: string | null
  /** The error with which the server is going to end the connection. */
  readonly comingAlert?: Error
}

/** One side of a connection, as its handshake sees it. */
export interface Party {
  readonly program: Program
  readonly options: TlsOptions
  readonly credentials: Credentials
  send(record: HandshakeRecord): void
  succeed(agreement: Agreement): void
  fail(error?: Error): void
}

/** Takes the peer's next record, or undefined if the peer has sent something else. */
export type Handshake = (record: HandshakeRecord | undefined) => void

/** `host` is the name that the server's certificate must have if there is no `servername`. */
export function beginAsClient(party: Party, host: string): Handshake {
  const { servername, ALPNProtocols } = party.options
  party.send({ type: 'client hello', servername: servername || undefined, protocols: protocolsIn(ALPNProtocols) })
  return (record) => {
    if (record?.type === 'server hello') finishAsClient(party, servername || host, record)
    else if (record?.type === 'no protocol') party.fail(sslError('tlsv1 alert no application protocol'))
    else party.fail(sslError('wrong version number'))
  }
}

function finishAsClient(party: Party, name: string, hello: ServerHello): void {
  const { program, options, credentials } = party
  const presented = hello.chain.map(certificateOf)
  const error = verify(party, credentials, presented, 'server') ?? checkName(party, name, presented)
  const rejects = options.rejectUnauthorized ?? program.process.env['NODE_TLS_REJECT_UNAUTHORIZED'] !== '0'
  if (error !== undefined && rejects !== false) return party.fail(error)
  const ownChain = hello.clientCertificate === 'unwanted' ? [] : credentials.chain
  const isRefused = hello.clientCertificate === 'required' && ownChain.length === 0
  party.send({ type: 'finished', chain: ownChain.map(({ text }) => text) })
  party.succeed({
    servername: options.servername || false,
    protocol: hello.protocol,
    ownChain: credentials.chain,
    peerChain: completed(presented, credentials),
    isAuthorized: error === undefined,
    authorizationError: error === undefined ? null : reasonOf(error),
    ...(isRefused && { comingAlert: sslError('tlsv13 alert certificate required') }),
  })
}

function checkName({ options, credentials }: Party, name: string, [own]: readonly Certificate[]): Error | undefined {
  if (own === undefined || credentials.authorities.length === 0) return undefined
  const { checkServerIdentity = real.checkServerIdentity } = options
  return checkServerIdentity(name, adopt(own.describe() as PeerCertificate)) || undefined
}

export function beginAsServer(party: Party): Handshake {
  let next: Handshake = (record) => {
    if (record?.type !== 'client hello') return finishAsServer(party, party.credentials, WITHOUT_HELLO, [])
    chooseCredentials(party, record, (credentials) => {
      const choice = answerHello(party, credentials, record)
      if (choice === undefined) return
      next = (last) => finishAsServer(party, credentials, choice, last?.type === 'finished' ? last.chain : [])
    })
  }
  return (record) => next(record)
}

type Choice = Pick<Agreement, 'servername' | 'protocol'>

/** A plain client is served like one that has no certificate. */
const WITHOUT_HELLO: Choice = { servername: false, protocol: false }

function chooseCredentials(party: Party, { servername }: ClientHello, use: (chosen: Credentials) => void): void {
  const { SNICallback } = party.options
  if (servername === undefined || !SNICallback) return use(party.credentials)
  SNICallback(servername, (error, secureContext) => {
    if (error) party.fail(error)
    else use(secureContext ? credentialsOf({ secureContext }) : party.credentials)
  })
}

/** Undefined if the handshake has failed. */
function answerHello(party: Party, { chain }: Credentials, hello: ClientHello): Choice | undefined {
  const { requestCert, rejectUnauthorized } = party.options
  const protocol = chooseProtocol(party.options, hello)
  if (protocol === undefined) {
    party.send({ type: 'no protocol' })
    party.fail(sslError('no application protocol'))
    return undefined
  }
  const clientCertificate = !requestCert ? 'unwanted' : rejectUnauthorized ? 'required' : 'optional'
  party.send({ type: 'server hello', chain: chain.map(({ text }) => text), protocol, clientCertificate })
  return { servername: hello.servername ?? false, protocol }
}

/** False if one side names no protocols, and undefined if they have none in common. */
function chooseProtocol({ ALPNCallback, ALPNProtocols }: TlsOptions, hello: ClientHello): string | false | undefined {
  const { servername = false, protocols } = hello
  if (protocols.length === 0) return false
  if (ALPNCallback) return ALPNCallback(adopt({ servername, protocols: [...protocols] }))
  const own = protocolsIn(ALPNProtocols)
  return own.length > 0 && own.find((protocol) => protocols.includes(protocol))
}

function finishAsServer(party: Party, credentials: Credentials, choice: Choice, chain: readonly string[]): void {
  const { requestCert = false, rejectUnauthorized = false } = party.options
  const presented = chain.map(certificateOf)
  const isMissing = requestCert && presented.length === 0
  if (isMissing && rejectUnauthorized) return party.fail(sslError('peer did not return a certificate'))
  const error = verify(party, credentials, presented, 'client')
  if (error !== undefined && rejectUnauthorized) return party.fail()
  const authorizationError = isMissing ? 'UNABLE_TO_GET_ISSUER_CERT' : error === undefined ? null : reasonOf(error)
  party.succeed({
    ...choice,
    ownChain: credentials.chain,
    peerChain: completed(presented, credentials),
    isAuthorized: requestCert && authorizationError === null,
    authorizationError,
  })
}

/** Without authorities of its own a program trusts every certificate, which then stands in for a public one. */
function verify(
  { program }: Party,
  { authorities, allowsPartialChain }: Credentials,
  presented: readonly Certificate[],
  peerRole: 'server' | 'client',
): Error | undefined {
  if (presented.length === 0 || authorities.length === 0) return undefined
  const code = findRefusal({ presented, authorities, allowsPartialChain, peerRole, wallClockMs: program.ctx.wallClock })
  return code && codedError(code, REFUSALS[code])
}

function completed(presented: readonly Certificate[], { authorities }: Credentials): readonly Certificate[] {
  return presented.length === 0 ? [] : chainOf(presented[0]!, [...presented.slice(1), ...authorities])
}

function reasonOf({ code, message }: NodeJS.ErrnoException): string {
  return code ?? message
}

/** `option` is a list of names, or their form on the wire, in which each follows its length. */
export function protocolsIn(option: unknown): readonly string[] {
  if (Array.isArray(option)) return option.map(String)
  if (!(option instanceof Uint8Array) || option.length === 0) return []
  const end = 1 + option[0]!
  return [Buffer.from(option.subarray(1, end)).toString(), ...protocolsIn(option.subarray(end))]
}

function sslError(reason: string): Error {
  const code = `ERR_SSL_${reason.toUpperCase().replaceAll(' ', '_')}`
  return Object.assign(codedError(code, `SSL routines::${reason}`), { library: 'SSL routines', reason })
}
