/** One connection of a suite. It has a session on the suite's database, and in trials another on the copy. */
import { Obstructed } from '../../../contract/obstacle.ts'
import { textOf } from '../../../../sim/protocols/decoder.ts'
import { Fields, postgresDecoder } from '../../../../sim/protocols/postgres.ts'
import type { StepReader } from '../../../../sim/protocols/steps.ts'
import { type DatabaseAddress, prepared } from '../../definition.ts'
import type { Execution, Relay, RelayClient, RelayedRequest } from '../../relay.ts'
import { findReach, type Reach } from '../../sql/reach.ts'
import { parseRequest } from '../../sql/script.ts'
import { SSL_REFUSAL, startupParameters } from '../startup.ts'
import { postgresSteps } from '../steps.ts'
import { findWrittenTables, WrittenTables } from '../written-tables.ts'
import { AUTHENTICATION, Backend } from './backend.ts'
import { findUncopiedState } from './copied-state.ts'
import type { Client, PostgresDatabase } from './database.ts'
import { exchangeFailing, exchangeHoldingCommit } from './faults.ts'
import { encode, int32, isStatement, type Message, message, summarize, withError } from './messages.ts'
import { PreparedStatements } from './prepared-statements.ts'
import {
  applySessionState,
  readSessionState,
  refuseDifference,
  refuseUnmovableState,
  type SessionState,
} from './session-state.ts'
import { findServerWideAction, splitStatements } from './statements.ts'

export interface Server extends Pick<DatabaseAddress, 'host' | 'port'> {
  databaseNamed(name: string): PostgresDatabase
  /** Ends Petrel's own sessions on the suite's databases. */
  disconnect(): Promise<void>
}

/** A client sends more after these, before it waits. */
const CONTINUED = 'PBDECH'
const READY = encode([message('Z', 'I')])

export class PostgresRelay implements Relay, Client {
  private readonly server: Server
  private readonly client: RelayClient
  private readonly decoder = postgresDecoder()
  private readonly preparedStatements = new PreparedStatements()
  /**
   * The tables that the open transaction has written. They are noted again with each statement, since any may commit
   * them.
   */
  private readonly uncommitted = new WrittenTables()
  private unsent: Message[] = []
  private parameters: ReadonlyMap<string, string> = new Map()
  private password = ''
  private database: PostgresDatabase | undefined
  private reader: StepReader | undefined
  private original: Backend | undefined
  private onCopy: Backend | undefined
  private latest: Backend | undefined
  private isUsingOriginal = false
  /** True for a connection that a trial has opened, until its original session has the settings of that on the copy. */
  private isSetUpOnCopy = false
  private leavingCopy: Promise<void> | undefined
  private suspendedState: SessionState | undefined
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
    if (onCopy === undefined) return await this.leavingCopy
    // A client that sees its connection end is safer than one that continues without its settings.
    if (this.isSetUpOnCopy) this.leavingCopy = this.adoptSetUp(onCopy).catch(() => this.abandon())
    await this.leavingCopy
    await onCopy.close()
  }

  async prepareToSuspend(): Promise<void> {
    const { original } = this
    if (original === undefined || original.isClosed) return
    await refuseUnmovableState(original)
    this.suspendedState = await this.readState(original)
    const rehearsal = await this.reopen(this.suspendedState)
    await rehearsal.close()
  }

  async suspend(): Promise<void> {
    await this.original?.close()
  }

  async resume(): Promise<void> {
    if (this.suspendedState === undefined) return
    try {
      this.original = this.forwardUnasked(await this.reopen(this.suspendedState))
    } catch (error) {
      await this.abandon()
      throw error
    }
  }

  async close(): Promise<void> {
    this.database?.clients.delete(this)
    await Promise.all([this.original?.close(), this.onCopy?.close()])
    if (this.database?.clients.size === 0) await this.database.disconnect()
  }

  private async abandon(): Promise<void> {
    await this.original?.close()
    this.client.end()
  }

  /**
   * Gives the original session the settings of the session on the copy. A pool sets up a connection only once, and
   * keeps it for the tests. No other setting of a trial reaches the original.
   */
  private async adoptSetUp(onCopy: Backend): Promise<void> {
    this.isSetUpOnCopy = false
    if (!onCopy.isSynchronized) return await this.abandon()
    if (onCopy.status !== 'I') await onCopy.run('ROLLBACK')
    await refuseUnmovableState(onCopy)
    await applySessionState(this.original!, await this.readState(onCopy))
  }

  private readState(backend: Backend): Promise<SessionState> {
    return readSessionState(backend, this.database!.customSettings.names)
  }

  private async reopen(state: SessionState): Promise<Backend> {
    const backend = await this.openSession(this.databaseName, state)
    return await prepared(backend, async () => {
      // The server lists the settings of a module only in a session that has loaded it.
      const names = new Set([...this.database!.customSettings.names, ...Object.keys(state.settings)])
      refuseDifference(state, await readSessionState(backend, [...names]))
      return backend
    })
  }

  private async openSession(databaseName: string, state: SessionState): Promise<Backend> {
    const backend = new Backend(this.server)
    return await prepared(backend, async () => {
      await backend.logInOrThrow(new Map([...this.parameters, ['database', databaseName]]), this.password)
      this.database!.processIds.add(backend.processId)
      await applySessionState(backend, state)
      return backend
    })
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
      execute: async (execution) =>
        first.type === 'ssl' ? SSL_REFUSAL : encode(await this.execute(messages, execution)),
      findUncopiedState: () => this.listReaches(messages).flatMap((reach) => findUncopiedState(reach) ?? [])[0],
      withError,
      summarize,
    }
  }

  private listReaches(messages: readonly Message[]): readonly Reach[] {
    const catalog = this.database?.knowledge.schemas.get(this.databaseName)?.catalog
    if (catalog === undefined) return []
    return messages.filter(isStatement).map(({ sql = '' }) => findReach(parseRequest(sql, 'postgres'), catalog))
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
    const statements = messages.filter(isStatement).flatMap(({ sql = '' }) => splitStatements(sql))
    const serverWide = statements.map(findServerWideAction).find((action) => action !== undefined)
    if (serverWide !== undefined && execution.usesCopy && execution.fails !== true)
      throw new Obstructed('server-wide', serverWide)
    if (serverWide !== undefined) await this.server.disconnect()
    while (database.copying !== undefined && this.isIdle) await database.copying
    if (type === 'startup') {
      this.isSetUpOnCopy = execution.usesCopy
      return await this.logIn(database)
    }

    if (execution.usesCopy && this.listReaches(messages).some(({ isOpaque }) => isOpaque))
      await database.currentCopy?.admitOpaqueStatement()
    for (const one of messages) database.customSettings.learnFromMessage(one)
    this.isUsingOriginal = !execution.usesCopy
    try {
      const backend = await this.backendFor(execution.usesCopy)
      const answer = await exchange(backend, messages, execution)
      this.preparedStatements.followMessages(backend, messages, answer)
      this.preparedStatements.followSql(backend, statements, answer)
      return answer
    } finally {
      this.isUsingOriginal = false
      this.noteWrites(database, messages, execution.usesCopy)
    }
  }

  private noteWrites(database: PostgresDatabase, messages: readonly Message[], usesCopy: boolean): void {
    const { uncommitted, latest } = this
    const catalog = database.knowledge.schemas.get(this.databaseName)?.catalog
    const written = usesCopy ? database.currentCopy?.written : database.written
    // After DDL, the catalog is out of date until everything has been read again.
    const isCatalogStale = written?.names === 'all'
    for (const { sql } of messages.filter(isStatement))
      uncommitted.add(isCatalogStale ? 'all' : findWrittenTables(sql, catalog))
    written?.add(latest?.isIdle === true ? uncommitted.take() : uncommitted.names)
  }

  /** If the server wants a password, the client is asked for it in clear, since Petrel needs sessions of its own. */
  private logIn(database: PostgresDatabase): Promise<Message[]> {
    const backend = (this.original = this.forwardUnasked(new Backend(this.server)))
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

  private forwardUnasked(backend: Backend): Backend {
    backend.onUnasked = (one) => (one === undefined ? this.client.end() : this.client.send(encode([one])))
    return backend
  }

  private async backendFor(usesCopy: boolean): Promise<Backend> {
    // The next statement of the tests can arrive before the hub has told this connection to leave.
    if (!usesCopy) await this.leaveCopy()
    if (usesCopy) this.onCopy ??= await this.enterCopy()
    else this.isSetUpOnCopy = false
    const backend = usesCopy ? this.onCopy! : this.original!
    if (backend !== this.latest) await this.preparedStatements.applyTo(backend)
    return (this.latest = backend)
  }

  private async enterCopy(): Promise<Backend> {
    const copy = this.database!.currentCopy
    if (copy === undefined) throw new Obstructed('server-wide', `the database ${this.databaseName}`)
    await this.leavingCopy
    if (!this.original!.isIdle) throw new Obstructed('open transaction')
    const backend = await this.openSession(copy.name, await this.readState(this.original!))
    backend.typeIds = copy.typeIds
    return this.forwardUnasked(backend)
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
