/** One connection of a suite. It has a session on the suite's database, and in trials another on the copy. */
import { Obstructed } from '../../../../checks/suite-results.ts'
import { textOf } from '../../../../sim/protocols/decoder.ts'
import { Fields, postgresDecoder } from '../../../../sim/protocols/postgres.ts'
import type { StepReader } from '../../../../sim/protocols/steps.ts'
import type { DatabaseAddress } from '../../definition.ts'
import type { Execution, Relay, RelayClient, RelayedRequest } from '../../relay.ts'
import { startupParameters } from '../startup.ts'
import { postgresSteps } from '../steps.ts'
import { AUTHENTICATION, Backend } from './backend.ts'
import type { Client, PostgresDatabase } from './database.ts'
import { exchangeFailing, exchangeHoldingCommit } from './faults.ts'
import { encode, errorFieldOf, int32, isStatement, type Message, message, summarize, withError } from './messages.ts'
import { SessionState, statementsIn } from './session-state.ts'

export interface Server extends Pick<DatabaseAddress, 'host' | 'port'> {
  databaseNamed(name: string): PostgresDatabase
  /** Ends Petrel's own sessions on the suite's databases. */
  disconnect(): Promise<void>
}

/** A client sends more after these, before it waits. */
const CONTINUED = 'PBDECH'
/** These reach beyond their database, so a copy does not contain them. */
const SERVER_WIDE =
  /^(?:(?:create|drop|alter)\s+(?:database|role|user|group|tablespace|system|subscription)|prepare\s+transaction|copy\b[^]*\b(?:to\s+'|program\b))|\bpg_(?:terminate|cancel)_backend\b/i
const READY = encode([message('Z', 'I')])

export class PostgresRelay implements Relay, Client {
  private readonly server: Server
  private readonly client: RelayClient
  private readonly decoder = postgresDecoder()
  private readonly session = new SessionState()
  private unsent: Message[] = []
  private parameters: ReadonlyMap<string, string> = new Map()
  private password = ''
  private database: PostgresDatabase | undefined
  private reader: StepReader | undefined
  private original: Backend | undefined
  private onCopy: Backend | undefined
  private latest: Backend | undefined
  private isUsingOriginal = false
  /** Set while the client has been asked for its password. */
  private continueLogin: ((password: string) => Promise<Message[]>) | undefined

  constructor(server: Server, client: RelayClient) {
    this.server = server
    this.client = client
  }

  get isInTransaction(): boolean {
    return this.latest !== undefined && !this.latest.isClosed && this.latest.status !== 'I'
  }

  get isIdle(): boolean {
    return !this.isUsingOriginal && (this.original?.isIdle ?? true)
  }

  split(bytes: Buffer): readonly RelayedRequest[] {
    return this.decoder.push('client', bytes).flatMap((one, index, all) => {
      this.unsent.push(one)
      const waitsAfterFlush = one.type === 'H' && index === all.length - 1
      return CONTINUED.includes(one.type) && !waitsAfterFlush ? [] : this.requestOf(this.unsent.splice(0))
    })
  }

  async isBlocked(): Promise<boolean> {
    return this.onCopy !== undefined && (await this.database?.currentCopy?.isBlocked(this.onCopy.processId)) === true
  }

  async leaveCopy(): Promise<void> {
    const { onCopy } = this
    this.onCopy = undefined
    await onCopy?.close()
  }

  async suspend(): Promise<void> {
    const { original } = this
    this.original = undefined
    await original?.close()
  }

  /** A client that only listens would never cause a new session. */
  async resume(): Promise<void> {
    if (!this.session.isEmpty) await this.backendFor(false)
  }

  async close(): Promise<void> {
    this.database?.clients.delete(this)
    await Promise.all([this.suspend(), this.leaveCopy()])
    if (this.database?.clients.size === 0) await this.database.disconnect()
  }

  private requestOf(messages: readonly Message[]): RelayedRequest {
    const [first] = messages as [Message]
    if (first.type === 'startup') {
      this.parameters = startupParameters(first.body)
      this.database = this.server.databaseNamed(this.databaseName)
      this.reader = postgresSteps(this.database.knowledge)
    }
    const steps = this.reader?.request(encode(messages)) ?? []
    // The reader would otherwise keep every request as unanswered.
    this.reader?.response?.(READY)
    return {
      steps,
      database: messages.some(isStatement) ? this.database : undefined,
      execute: async (execution) => encode(await this.execute(messages, execution)),
      withError,
      summarize,
    }
  }

  private get databaseName(): string {
    return this.parameters.get('database') || this.parameters.get('user')!
  }

  private async execute(messages: readonly Message[], execution: Execution): Promise<readonly Message[]> {
    const { database, continueLogin } = this
    const [{ type, body }] = messages as [Message]
    if (type === 'p' && continueLogin !== undefined) return await continueLogin(new Fields(body).string())
    if (type === 'X' || database === undefined) {
      await this.close()
      this.client.end()
      return []
    }
    const statements = messages.filter(isStatement).flatMap(({ sql = '' }) => statementsIn(sql))
    const serverWide = statements.flatMap(
      (statement) => SERVER_WIDE.exec(statement)?.[0].split(/\s+/, 2).join(' ') ?? [],
    )[0]
    if (serverWide !== undefined && execution.usesCopy && execution.fails !== true)
      throw new Obstructed('server-wide', serverWide)
    if (serverWide !== undefined) await this.server.disconnect()
    while (database.copying !== undefined && this.isIdle) await database.copying
    if (type === 'startup') return await this.logIn(database)

    this.isUsingOriginal = !execution.usesCopy
    try {
      const backend = await this.backendFor(execution.usesCopy)
      const answer = await exchange(backend, messages, execution)
      this.session.follow(backend, messages, answer)
      return answer
    } finally {
      this.isUsingOriginal = false
    }
  }

  /** If the server wants a password, the client is asked for it in clear, since Petrel needs sessions of its own. */
  private logIn(database: PostgresDatabase): Promise<Message[]> {
    const backend = (this.original = this.newBackend())
    database.clients.add(this)
    return new Promise((answerClient, reject) => {
      const askClient = (): Promise<string> =>
        new Promise((answerServer) => {
          this.continueLogin = (password) => {
            answerServer((this.password = password))
            return login
          }
          answerClient([message('R', int32(AUTHENTICATION.cleartext))])
        })
      const login = backend.logIn(this.parameters, askClient).then((greeting) => {
        if (backend.isClosed) return greeting
        const { host, port } = this.server
        const account = {
          host,
          port,
          database: this.databaseName,
          user: this.parameters.get('user'),
          password: this.password,
        }
        database.processIds.add(backend.processId)
        database.noteLogin(
          { kind: 'postgres', ...account },
          greeting.some((one) => textOf(one.body) === 'is_superuser\0on\0'),
        )
        return greeting
      })
      login.then(answerClient, reject)
    })
  }

  private newBackend(): Backend {
    const backend = new Backend(this.server)
    backend.onUnasked = (one) => (one === undefined ? this.client.end() : this.client.send(encode([one])))
    return backend
  }

  private async backendFor(usesCopy: boolean): Promise<Backend> {
    const slot = usesCopy ? 'onCopy' : 'original'
    let backend = this[slot]
    if (backend === undefined) {
      const name = usesCopy ? this.database!.currentCopy?.name : this.databaseName
      if (name === undefined) throw new Obstructed('server-wide', `the database ${this.databaseName}`)
      backend = this[slot] = this.newBackend()
      const greeting = await backend.logIn(new Map([...this.parameters, ['database', name]]), async () => this.password)
      const refusal = greeting.find(({ type }) => type === 'E')
      if (refusal !== undefined) throw new Obstructed('database error', errorFieldOf(refusal, 'M'))
      this.database!.processIds.add(backend.processId)
    }
    if (backend !== this.latest) await this.session.applyTo(backend)
    return (this.latest = backend)
  }
}

function exchange(
  backend: Backend,
  messages: readonly Message[],
  { fails, beforeCommit }: Execution,
): Promise<Message[]> {
  if (fails === true) return exchangeFailing(backend, messages)
  return beforeCommit === undefined
    ? backend.exchange(messages)
    : exchangeHoldingCommit(backend, messages, beforeCommit)
}
