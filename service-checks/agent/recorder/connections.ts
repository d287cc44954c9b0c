/** Follows what a thread says to databases, mail servers and HTTP servers. It may delay bytes, but changes none. */
import { Socket } from 'node:net'
import type { DatabaseAddress, Login, SessionReader } from '../../../stores/databases/definition.ts'
import { loginReader, STORES } from '../../../stores/databases/stores.ts'
import { isSmtpHello, smtpDecoder } from '../../../sim/protocols/smtp.ts'
import { bytesOf, intercept } from '../native.ts'
import { isStoreGreeting } from '../peers.ts'
import { origins } from '../state.ts'
import { passwordHashedBy, scramPasswordAfter, watchKeyDerivations } from './passwords.ts'

/** A transaction that has begun outside any request. It is the same object until it ends. */
export interface Transaction {
  isOpen: boolean
}

export interface ConnectionListener {
  /** Returns a promise if the statement must wait. */
  beforeStatement(address: DatabaseAddress, transaction: Transaction | undefined): Promise<void> | undefined
  beforeHttpRequest(clientPort: number, serverPort: number): void
  sentMail(text: string): void
  /** Whether any request is waiting for its response. */
  isServing(): boolean
}

interface Conversation {
  /** Returns a promise if the bytes must wait. */
  sending(bytes: Buffer): Promise<void> | undefined
  received?(bytes: Buffer): void
}

type Chunks = readonly { readonly chunk: string | Buffer; readonly encoding: string }[]

const HTTP_METHOD = /^(?:GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS|QUERY) [/h*]/
const HTTP_METHOD_BYTES = 10
/** A login is among the first writes, after the negotiation of TLS. */
const MAX_OPENING_WRITES = 2

export function watchConnections(listener: ConnectionListener): void {
  const connections = new WeakMap<Socket, Connection>()
  const connectionOf = (socket: Socket): Connection => {
    if (!connections.has(socket)) connections.set(socket, new Connection(socket, listener))
    return connections.get(socket)!
  }
  const { prototype } = Socket
  intercept(prototype, 'connect', (proceed, parameters, socket) => {
    const [options] = parameters.flat() as (string | { path?: string | null } | undefined)[]
    const path = typeof options === 'string' ? options : options?.path
    connections.set(socket, new Connection(socket, listener, path?.startsWith('/') === true ? path : undefined))
    watchOnread(socket, (bytes, pass) => connectionOf(socket).read(bytes, pass))
    return proceed()
  })
  intercept(prototype, '_write', (proceed, [chunk, encoding], socket) =>
    connectionOf(socket).write([{ chunk, encoding }], () => proceed()),
  )
  intercept(prototype, '_writev', (proceed, [chunks], socket) => connectionOf(socket).write(chunks, () => proceed()))
  intercept(prototype, 'push', (proceed, [chunk], socket) =>
    Buffer.isBuffer(chunk) && connections.has(socket) ? connectionOf(socket).read(chunk, () => proceed()) : proceed(),
  )
  watchKeyDerivations()
}

/** With the option `onread`, which Postgres.js uses, a socket passes its bytes to a callback instead of its stream. */
function watchOnread(socket: Socket, read: (bytes: Buffer, proceed: () => unknown) => unknown): void {
  const key = Object.getOwnPropertySymbols(socket).find(({ description }) => description === 'kBufferCb')
  const callback: unknown = key && Reflect.get(socket, key)
  if (typeof callback !== 'function') return
  Reflect.set(socket, key!, (length: number, buffer: Uint8Array) =>
    read(Buffer.from(buffer.subarray(0, length)), () => callback.call(socket, length, buffer)),
  )
}

class Connection {
  private readonly socket: Socket
  private readonly listener: ConnectionListener
  private readonly path: string | undefined
  private conversation: Conversation | undefined
  private writes = 0
  private password: string | undefined

  constructor(socket: Socket, listener: ConnectionListener, path?: string) {
    this.socket = socket
    this.listener = listener
    this.path = path
  }

  write(chunks: Chunks, proceed: () => unknown): unknown {
    const { socket } = this
    if (this.conversation === undefined && this.writes >= MAX_OPENING_WRITES) return proceed()
    if (socket.connecting) return this.writeOnceConnected(chunks, proceed)
    this.writes++
    const bytes = Buffer.concat(chunks.map(({ chunk, encoding }) => bytesOf(chunk, encoding)))
    this.conversation ??= this.recognise(bytes)
    const admission = this.conversation?.sending(bytes)
    return admission === undefined ? proceed() : void admission.then(proceed)
  }

  read(bytes: Buffer, proceed: () => unknown): unknown {
    this.conversation?.received?.(bytes)
    if (this.writes > 0 || !isStoreGreeting(bytes)) return proceed()
    let result: unknown
    this.password = passwordHashedBy(() => void (result = proceed()))
    return result
  }

  /** The ports are not known before. If the connection fails, Node tells the writer, as it would have. */
  private writeOnceConnected(chunks: Chunks, proceed: () => unknown): void {
    const origin = origins.getStore()
    const onConnect = (): void => {
      this.socket.off('close', proceed)
      origins.run(origin, () => this.write(chunks, proceed))
    }
    this.socket.once('connect', onConnect).once('close', proceed)
  }

  private recognise(bytes: Buffer): Conversation | undefined {
    const { socket, listener } = this
    if (beginsHttpRequest(bytes)) return httpConversation(socket, listener)
    if (isSmtpHello(bytes)) return smtpConversation(listener)
    const readLogin = loginReader()
    const store = Object.values(STORES).find(({ recognise }) => recognise(bytes) !== undefined)
    const host = this.path ?? socket.remoteAddress
    if (store === undefined || host === undefined) return undefined
    const addressOf = (login: Login): DatabaseAddress => ({
      password: this.password,
      ...login,
      host,
      port: socket.remotePort ?? 0,
      usesTls: 'encrypted' in socket,
    })
    return new StoreConversation(listener, store.session, (sent) => {
      const login = readLogin(sent)
      return login && addressOf(login)
    })
  }
}

function beginsHttpRequest(bytes: Buffer): boolean {
  return HTTP_METHOD.test(bytes.toString('latin1', 0, HTTP_METHOD_BYTES))
}

function httpConversation(socket: Socket, listener: ConnectionListener): Conversation {
  return {
    sending: (bytes) => {
      const { localPort, remotePort } = socket
      if (localPort && remotePort && beginsHttpRequest(bytes)) listener.beforeHttpRequest(localPort, remotePort)
      return undefined
    },
  }
}

function smtpConversation(listener: ConnectionListener): Conversation {
  const decoder = smtpDecoder()
  const parts: Uint8Array[] = []
  return {
    sending: (bytes) => {
      for (const message of decoder.push('client', bytes)) {
        if (message.type !== 'content') continue
        parts.push(message.bytes)
        if (message.isLast) listener.sentMail(Buffer.concat(parts.splice(0)).toString())
      }
      return undefined
    },
    received: (bytes) => void decoder.push('server', Buffer.from(bytes)),
  }
}

class StoreConversation implements Conversation {
  private readonly listener: ConnectionListener
  private readonly session: SessionReader | undefined
  private readonly addressOf: (bytes: Buffer) => DatabaseAddress | undefined
  private isLoggedIn = false
  private scramPassword: (() => string | undefined) | undefined
  private schema: string | undefined
  /** Whether the latest write was made outside any request. */
  private wasIdle = true
  private isInTransaction = false
  private transaction: Transaction | undefined

  constructor(
    listener: ConnectionListener,
    session: SessionReader | undefined,
    addressOf: StoreConversation['addressOf'],
  ) {
    this.listener = listener
    this.session = session
    this.addressOf = addressOf
  }

  sending(bytes: Buffer): Promise<void> | undefined {
    const { listener, session } = this
    const address = this.addressOf(bytes)
    const isStatement = session?.isStatement(bytes) ?? true
    this.isLoggedIn ||= isStatement
    this.wasIdle = !listener.isServing()
    // A schema that a request chooses may be that of one tenant among many.
    if (this.wasIdle || !this.isLoggedIn) this.schema = session?.schemaChosenBy?.(bytes) ?? this.schema
    if (address === undefined || !isStatement) return undefined
    const password = this.scramPassword?.() ?? address.password
    return listener.beforeStatement({ ...address, password, schema: this.schema }, this.transaction)
  }

  received(bytes: Buffer): void {
    if (!this.isLoggedIn) return void (this.scramPassword ??= scramPasswordAfter(bytes))
    const isInTransaction = this.session?.isInTransaction(bytes) ?? this.isInTransaction
    if (isInTransaction === this.isInTransaction) return
    this.isInTransaction = isInTransaction
    if (this.transaction !== undefined) this.transaction.isOpen = false
    this.transaction = isInTransaction && this.wasIdle ? { isOpen: true } : undefined
  }
}
