import type { Duplex } from 'node:stream'
import pg from 'pg'
import type { DatabaseAddress } from '../../definition.ts'
import { CONNECT_TIMEOUT_MS } from '../../external/host.ts'
import { clientOptions } from '../client.ts'
import { message } from '../codec.ts'
import { HEAD_BYTES, MessageQueue, noticeFields, simpleQuery, textRows, typeOf } from './messages.ts'

export type Settings = Readonly<Record<string, string | number | boolean>>

const STATUSES = { I: 'idle', T: 'in transaction', E: 'failed' } as const

/** One real connection, at the level of protocol messages. */
export class Backend {
  pid = 0
  /** The settings that the server reported at the login. */
  readonly reported = new Map<string, string>()
  /** As of the latest ReadyForQuery. */
  status: (typeof STATUSES)[keyof typeof STATUSES] = 'idle'
  isClosed = false
  closed!: Promise<void>
  private socket!: Duplex
  private readonly input = new MessageQueue()
  private request: { readonly read: (reply: Buffer) => boolean; readonly onDone: () => void } | undefined

  /** pg negotiates TLS and logs in, and then gives up its socket. */
  static async open(address: DatabaseAddress, settings: Settings): Promise<Backend> {
    const options = Object.entries(settings).map(
      ([name, value]) => `-c ${`${name}=${value}`.replaceAll(/[\s\\]/g, '\\$&')}`,
    )
    const client = new pg.Client({
      ...clientOptions(address),
      options: options.join(' '),
      connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
    })
    const backend = new Backend()
    // The socket closes after any error, which ends the request.
    client.on('error', () => {})
    client.connection.on('parameterStatus', ({ parameterName, parameterValue }) =>
      backend.reported.set(parameterName, parameterValue),
    )
    client.connection.on('backendKeyData', ({ processID }) => (backend.pid = processID))
    await client.connect()
    backend.takeOver(client.connection.stream)
    return backend
  }

  get isBusy(): boolean {
    return this.request !== undefined
  }

  /** `read` gets each reply, and returns true for the last. `onDone` is also called if the connection closes. */
  send(messages: readonly Buffer[], read: (reply: Buffer) => boolean, onDone: () => void): void {
    this.request = { read, onDone }
    if (this.isClosed) this.finish()
    else this.write(Buffer.concat(messages))
  }

  write(bytes: Buffer): void {
    this.socket.write(bytes)
  }

  /** For Petrel's own requests, which never wait for a service. */
  async ask(messages: readonly Buffer[]): Promise<readonly Buffer[]> {
    const replies: Buffer[] = []
    const read = (reply: Buffer): boolean => {
      replies.push(reply)
      return typeOf(reply) === 'Z'
    }
    await new Promise<void>((resolve) => this.send(messages, read, resolve))
    const [error] = replies.filter((reply) => typeOf(reply) === 'E').map(noticeFields)
    if (error !== undefined) throw Object.assign(new Error(error['M']), { code: error['C'] })
    if (this.isClosed) throw new Error('the PostgreSQL server closed the connection')
    return replies
  }

  async query(sql: string): Promise<string[][]> {
    return textRows(await this.ask([simpleQuery(sql)]))
  }

  /** The server closes the socket only after it has released the locks. */
  end(): Promise<void> {
    if (!this.isClosed) this.write(message('X'))
    return this.closed
  }

  private takeOver(socket: Duplex): void {
    this.socket = socket
    socket.removeAllListeners('data').on('data', (bytes: Buffer) => this.receive(bytes))
    this.closed = new Promise((resolve) =>
      socket.on('close', () => {
        this.isClosed = true
        this.finish()
        resolve()
      }),
    )
  }

  /** What arrives between requests waits for the next one, so that its timing does not matter. */
  private receive(bytes: Buffer): void {
    this.input.push(bytes)
    while (this.request !== undefined) {
      const reply = this.input.shift()
      if (reply === undefined) return
      if (typeOf(reply) === 'Z') this.status = STATUSES[reply.toString('latin1', HEAD_BYTES) as keyof typeof STATUSES]
      if (this.request.read(reply)) this.finish()
    }
  }

  private finish(): void {
    const { request } = this
    this.request = undefined
    request?.onDone()
  }
}
