/** One session on a real server, which exchanges whole groups of messages. */
import { createRequire } from 'node:module'
import { connect, type Socket } from 'node:net'
import { textOf } from '../../../../sim/protocols/decoder.ts'
import { Fields, postgresDecoder } from '../../../../sim/protocols/postgres.ts'
import type { DatabaseAddress } from '../../definition.ts'
import { encode, errorFieldOf, int32, message, type Message, SYNC } from './messages.ts'
import type { TypeIds } from './type-ids.ts'

interface Scram {
  readonly mechanism: string
  readonly response: string
}

const require = createRequire(import.meta.url)
const sasl = require('pg/lib/crypto/sasl.js') as {
  startSession(mechanisms: readonly string[]): Scram
  continueSession(session: Scram, password: string, serverData: string): Promise<void>
  finalizeSession(session: Scram, serverData: string): void
}
const { postgresMd5PasswordHash } = require('pg/lib/crypto/utils.js') as {
  postgresMd5PasswordHash(user: string, password: string, salt: Buffer): Promise<string>
}

export const AUTHENTICATION = { ok: 0, cleartext: 3, md5: 5, sasl: 10, saslContinue: 11, saslFinal: 12 } as const
const PROTOCOL_3_0 = 196_608
/** The messages of the extended protocol that get an answer, and the messages with which those answers end. */
const ANSWERED = 'PBCDE'
const ANSWER_ENDS = '123TnCIs'
/** These get ReadyForQuery. */
const SYNCHRONIZING = 'QSF'

export class Backend {
  processId = 0
  /** `I` if idle, `T` in a transaction and `E` in a failed one. */
  status = 'I'
  /** False between a message of the extended protocol and its Sync. */
  isSynchronized = true
  isClosed = false
  /** Gets what the server sends between exchanges, and undefined when it closes the connection. */
  onUnasked: (message: Message | undefined) => void = () => {}
  /** Translates the ids of types, for a session on a copy. */
  typeIds: TypeIds | undefined
  private readonly socket: Socket
  private readonly closed: Promise<void>
  private readonly inbox: Message[] = []
  private isExchanging = true
  /** After an error, the server skips the messages of the extended protocol up to the next Sync. */
  private isSkipping = false
  /** How the COPY that is reading data has begun. */
  private copyIn: 'simple' | 'extended' | undefined
  private wake = (): void => {}

  constructor({ host, port }: Pick<DatabaseAddress, 'host' | 'port'>) {
    const decoder = postgresDecoder()
    // 'close' follows every error, and ends the exchange as it would end the client's.
    this.socket = (port === 0 ? connect(host) : connect({ host, port, noDelay: true })).on('error', () => {})
    this.socket.on('data', (bytes: Buffer) => {
      for (const one of decoder.push('server', bytes)) this.inbox.push(this.typeIds?.translateReply(one) ?? one)
      this.dispatch()
    })
    this.closed = new Promise((resolve) =>
      this.socket.on('close', () => {
        this.isClosed = true
        this.dispatch()
        resolve()
      }),
    )
  }

  get isIdle(): boolean {
    return !this.isExchanging && this.isSynchronized && this.status === 'I'
  }

  /** Returns what follows the challenges: the server's settings, or its refusal. */
  async logIn(parameters: ReadonlyMap<string, string>, password: () => Promise<string>): Promise<Message[]> {
    this.write([
      message('startup', Buffer.concat([int32(PROTOCOL_3_0), Buffer.from(`${[...parameters].flat().join('\0')}\0\0`)])),
    ])
    const answer = (body: string | Buffer): void => this.write([message('p', body)])
    const scram = sasl.startSession(['SCRAM-SHA-256'])
    for (;;) {
      const [first] = await this.readUntil(() => true)
      const code = first?.type === 'R' ? new Fields(first.body).integer(4) : undefined
      const data = Buffer.from(first?.body.subarray(4) ?? [])
      if (code === AUTHENTICATION.cleartext) answer(`${await password()}\0`)
      else if (code === AUTHENTICATION.md5)
        answer(`${await postgresMd5PasswordHash(parameters.get('user')!, await password(), data)}\0`)
      else if (code === AUTHENTICATION.sasl)
        answer(
          Buffer.concat([
            Buffer.from(`${scram.mechanism}\0`),
            int32(scram.response.length),
            Buffer.from(scram.response),
          ]),
        )
      else if (code === AUTHENTICATION.saslContinue) {
        // pg's code refuses an empty password, which the server should do.
        await sasl.continueSession(scram, (await password()) || ' ', data.toString())
        answer(scram.response)
      } else if (code === AUTHENTICATION.saslFinal) sasl.finalizeSession(scram, data.toString())
      else {
        if (code !== AUTHENTICATION.ok) this.socket.end()
        return this.finish([...(first ? [first] : []), ...(await this.readUntil(({ type }) => type === 'Z'))])
      }
    }
  }

  async logInOrThrow(parameters: ReadonlyMap<string, string>, password: string): Promise<void> {
    this.throwIfFailed(await this.logIn(parameters, async () => password))
  }

  /** Runs a statement of Petrel's own, and returns its first value. A simple query would drop the unnamed statement. */
  async run(sql: string): Promise<string> {
    const name = 'petrel_own\0'
    const close = message('C', `S${name}`)
    const parse = message('P', `${name}${sql}\0\0\0`)
    const bind = message('B', `${name}${name}\0\0\0\0\0\0`)
    const answer = await this.exchange([close, parse, bind, message('E', `${name}\0\0\0\0`), close, SYNC])
    for (const notification of answer.filter(({ type }) => type === 'A')) this.onUnasked(notification)
    this.throwIfFailed(answer)
    const row = answer.find(({ type }) => type === 'D')
    if (row === undefined) return ''
    const fields = new Fields(row.body)
    const [value] = fields.list(() => fields.value())
    return value ? textOf(value) : ''
  }

  /** Returns the whole answer. It is cut short if the server closes the connection. */
  async exchange(messages: readonly Message[]): Promise<Message[]> {
    const last = messages.at(-1)!.type
    const endsCopy = last === 'c' || last === 'f'
    // While it reads the data of a COPY, the server ignores Sync.
    const awaitsReady = this.copyIn === undefined ? SYNCHRONIZING.includes(last) : endsCopy && this.copyIn === 'simple'
    let open = this.isSkipping ? 0 : messages.filter(({ type }) => ANSWERED.includes(type)).length
    if (endsCopy) this.copyIn = undefined
    if (open > 0 || awaitsReady) this.isSynchronized = false
    this.write(messages)
    if (!awaitsReady && open === 0) return []
    this.isExchanging = true
    const isLast = ({ type }: Message): boolean => {
      if (type === 'G') this.copyIn = last === 'Q' ? 'simple' : 'extended'
      if (type === 'G' || awaitsReady) return type === 'G' || type === 'Z'
      return type === 'E' || (ANSWER_ENDS.includes(type) && --open === 0)
    }
    return this.finish(await this.readUntil(isLast))
  }

  /** Resolves when the server has ended the session, unless it is still working on a statement. */
  async close(): Promise<void> {
    this.onUnasked = () => {}
    if (this.isExchanging) this.socket.destroy()
    else this.socket.end(encode([message('X')]))
    await this.closed
  }

  private throwIfFailed(answer: readonly Message[]): void {
    const error = answer.find(({ type }) => type === 'E')
    if (error !== undefined) throw new Error(errorFieldOf(error, 'M'))
    if (this.isClosed) throw new Error('PostgreSQL closed the connection.')
  }

  private write(messages: readonly Message[]): void {
    this.socket.write(encode(messages.map((one) => this.typeIds?.translateRequest(one) ?? one)))
  }

  private async readUntil(isLast: (message: Message) => boolean): Promise<Message[]> {
    let count = 0
    for (let isDone = false; !isDone && (count < this.inbox.length || !this.isClosed);) {
      if (count < this.inbox.length) isDone = isLast(this.inbox[count++]!)
      else await new Promise<void>((resolve) => (this.wake = resolve))
    }
    return this.take(count)
  }

  private take(count: number): Message[] {
    const messages = this.inbox.splice(0, count)
    for (const { type, body } of messages) {
      if (type === 'K') this.processId = new Fields(body).integer(4)
      if (type === 'E') [this.isSkipping, this.copyIn] = [true, undefined]
      if (type === 'Z') [this.status, this.isSynchronized, this.isSkipping] = [textOf(body), true, false]
    }
    return messages
  }

  private finish(answer: Message[]): Message[] {
    this.isExchanging = false
    // What has come with the answer must reach the client after it.
    if (this.inbox.length > 0 || this.isClosed) setImmediate(() => this.dispatch())
    return answer
  }

  private dispatch(): void {
    if (this.isExchanging) return this.wake()
    for (const one of this.take(Infinity)) this.onUnasked(one)
    if (this.isClosed) this.onUnasked(undefined)
  }
}
