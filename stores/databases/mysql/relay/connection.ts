/** One connection of a suite. Its session changes to the copy for the statements of trials, and so keeps its settings. */
import { Obstructed } from '../../../contract/obstacle.ts'
import { textOf } from '../../../../sim/protocols/decoder.ts'
import { ERROR } from '../../../../sim/protocols/mysql.ts'
import type { ServerAddress } from '../../definition.ts'
import type { Execution, Relay, RelayClient, RelayedRequest } from '../../relay.ts'
import { opaqueRequest } from '../../relaying/requests.ts'
import { Turns } from '../../relaying/turns.ts'
import { bytesOf, type Frame, Framer, NO_BYTES } from '../../relaying/wire.ts'
import { findReach } from '../../sql/reach.ts'
import { SqlRequest } from '../../sql/requests.ts'
import { quoted } from '../catalog.ts'
import { proves } from '../gateway.ts'
import { MysqlSteps } from '../steps.ts'
import { containStatements } from './containment.ts'
import type { MysqlCopy } from './copy.ts'
import type { MysqlDatabase } from './database.ts'
import { type Login, nonceOf, readLogin, threadIdOf } from './login.ts'
import { COM, INJECTED_ERROR, type Packet, packetDecoder, summarize, withSql } from './messages.ts'
import { refuseUncopiedState } from './omissions.ts'
import { SavedVariables } from './saved-variables.ts'
import { type Answer, MysqlSession } from './session.ts'
import { type Prepared, PreparedStatements } from './statements.ts'

export interface Server extends ServerAddress {
  /** The real id of each session, by the id in the greeting that its client has seen. */
  readonly threadIds: Map<number, number>
  databaseNamed(name: string): MysqlDatabase
  lastCopied(): MysqlDatabase | undefined
}

/** A command that has SQL, or that executes prepared SQL. */
interface Statement {
  readonly body: Uint8Array
  readonly request: SqlRequest
  readonly prepared: Prepared | undefined
  readonly database: MysqlDatabase | undefined
}

const FOLLOWED: ReadonlySet<number | undefined> = new Set(Object.values(COM))
/** In the flags that follow the id of an executed statement. */
const OPENS_CURSOR = 1
const SYSTEM_DATABASE = /^(?:information_schema|performance_schema|mysql|sys)$/i
const MAY_CHANGE_DEFAULT = /(?:^|[;\n/])\s*(?:use\b|drop\s+(?:database|schema)\b)/i
const KILLED_THREAD = /(?<=^\s*kill\s+(?:\w+\s+)?'?)\d+/i

export class MysqlRelay implements Relay {
  private readonly server: Server
  private readonly client: RelayClient
  private readonly session: MysqlSession
  private readonly statements: PreparedStatements
  private readonly framer = new Framer(packetDecoder(), 'client')
  private readonly reader = new MysqlSteps(undefined, (request) => (this.lastRequest = request))
  private readonly turns = new Turns()
  private readonly used = new Set<MysqlDatabase>()
  private lastRequest: SqlRequest | undefined
  private lastDatabase: MysqlDatabase | undefined
  private login: Login | undefined
  private challenge: { readonly nonce: Uint8Array; proof?: Uint8Array } | undefined
  private password: string | undefined
  /** As the client knows it. Empty if it has none. */
  private defaultDatabase = ''
  private isExecutingOnCopy = false
  private holdsLockOfTests = false
  /** The session variables to restore. Undefined until the tests use the connection, so that a pool's set-up stays. */
  private savedVariables: SavedVariables | undefined
  /** Set while the session works on a copy. */
  private visit: { readonly copy: MysqlCopy; readonly sqlMode: string; holdsLock?: boolean } | undefined

  constructor(server: Server, client: RelayClient) {
    this.server = server
    this.client = client
    this.session = new MysqlSession(server, client)
    this.statements = new PreparedStatements(this.session)
    if (client.greeting !== undefined) this.reader.response(client.greeting)
    void this.turns.take(() => this.greet())
  }

  get isInTransaction(): boolean {
    return !this.session.wire.isClosed && (this.session.isInTransaction || this.visit?.holdsLock === true)
  }

  *split(bytes: Buffer): Iterable<RelayedRequest> {
    const packets = this.framer.push(bytes)
    while (packets.length > 0 && this.follows(packets[0]!)) yield this.requestOf(packets.shift()!)
    if (packets.length === 0 && !this.framer.isBroken) return
    const unread = Buffer.concat([bytesOf(packets), this.framer.abandon()])
    yield opaqueRequest(this.session.wire, unread, 'MySQL (a cursor or replication)')
  }

  async isBlocked(): Promise<boolean> {
    const { threadId, busySinceMs } = this.session
    if (this.visit === undefined || busySinceMs === undefined) return false
    return await this.visit.copy.isBlocked(threadId, performance.now() - busySinceMs)
  }

  async leaveCopy(): Promise<void> {
    if (this.visit === undefined) return
    const interruption = this.isExecutingOnCopy ? this.visit.copy.interrupt(this.session.threadId) : undefined
    const leaving = this.turns.take(() => Promise.allSettled([interruption]).then(() => this.useOriginal()))
    // The client sees its connection end, which is better than staying on the copy.
    await Promise.all([interruption, leaving]).catch(() => this.close())
  }

  async close(): Promise<void> {
    this.session.wire.close()
    for (const { clients, connection } of this.used)
      if (clients.delete(this) && clients.size === 0) await connection.close()
  }

  private async greet(): Promise<void> {
    const [greeting, seen] = [await this.session.greeting(), this.client.greeting]
    if (seen === undefined) this.reader.response(greeting)
    else this.server.threadIds.set(threadIdOf(seen), this.session.threadId)
    if (seen === undefined || greeting[4] === ERROR) this.client.send(greeting)
  }

  private follows({ body }: Packet): boolean {
    const opensCursor = body[0] === COM.execute && ((body[5] ?? 0) & OPENS_CURSOR) !== 0
    return this.session.expects !== 'command' || (FOLLOWED.has(body[0]) && !opensCursor)
  }

  private requestOf(packet: Frame<Packet>): RelayedRequest {
    const { reader, session } = this
    if (this.defaultDatabase !== '') reader.knowledge = this.server.databaseNamed(this.defaultDatabase).knowledge
    const steps = session.expects === 'file' ? [] : reader.request(packet.bytes)
    const statement = session.expects === 'command' ? this.statementOf(packet.body) : undefined
    let answer: Answer | undefined
    const answering = async (work: () => Promise<Answer>): Promise<Buffer> => {
      answer = await this.turns.take(work)
      reader.response(answer.bytes)
      return answer.bytes
    }
    return {
      steps,
      database: statement?.database,
      execute: (execution) => answering(() => (statement ? this.execute(statement, execution) : this.pass(packet))),
      refuse: () => answering(async () => ({ bytes: INJECTED_ERROR })),
      withError: (reply) => (answer?.response === undefined ? reply : INJECTED_ERROR),
      summarize: (reply) =>
        reply === INJECTED_ERROR
          ? undefined
          : answer?.response && summarize(answer.response, packet.body[0] !== COM.query),
    }
  }

  private statementOf(body: Uint8Array): Statement | undefined {
    const [command] = body
    let prepared: Prepared | undefined
    if (command === COM.prepare) prepared = this.statements.begin(textOf(body.subarray(1)), body, this.defaultDatabase)
    if (command === COM.execute || command === COM.executeBatch) prepared = this.statements.of(body)
    const request = command === COM.query ? this.lastRequest : prepared && new SqlRequest('mysql', prepared.sql)
    return request && { body, request, prepared, database: this.databaseOf(request) }
  }

  private databaseOf({ script }: SqlRequest): MysqlDatabase | undefined {
    const qualified = script.relations.filter(({ path }) => path.length === 2 && !SYSTEM_DATABASE.test(path[0]!))
    const named = qualified.find(({ verb }) => verb !== 'read' || this.defaultDatabase === '')?.path[0]
    // A name without quotes has lost its case.
    const name = named === undefined || named === this.defaultDatabase.toLowerCase() ? this.defaultDatabase : named
    if (name === '' || SYSTEM_DATABASE.test(name)) return this.lastDatabase
    const database = (this.lastDatabase = this.server.databaseNamed(name))
    this.learnPassword()
    database.noteUse(this, this.login!.user, this.password)
    this.used.add(database)
    this.reader.knowledge = database.knowledge
    return database
  }

  private learnPassword(): void {
    const { nonce, proof } = this.challenge ?? {}
    const candidates = this.client.hashedInputs.splice(0).map(String)
    if (nonce !== undefined && proof !== undefined)
      this.password ??= candidates.find((one) => proves(proof, one, nonce))
  }

  /** For a packet without SQL. */
  private async pass(packet: Frame<Packet>): Promise<Answer> {
    const { session, statements } = this
    const { body, sequence, bytes } = packet
    const command = session.expects === 'command' ? body[0] : undefined
    if (command === COM.use || command === COM.changeUser) await this.useOriginal()
    if (command === COM.changeUser || command === COM.resetConnection) statements.byId.clear()
    if (command === COM.changeUser || session.expects === 'login') return await this.logIn(packet)
    if (command === COM.longData || command === COM.closeStatement) return statements.note(body)
    if (command === COM.resetStatement) statements.of(body)?.longData.splice(0)
    if (session.expects === 'proof' && this.challenge !== undefined) this.challenge.proof ??= body
    if (command === COM.quit || (session.expects === 'file' && body.length > 0)) {
      session.wire.write(bytes)
      return { bytes: NO_BYTES }
    }
    const answer = await session.exchange(body, sequence)
    if (command === COM.use && answer.response?.error === undefined) this.defaultDatabase = textOf(body.subarray(1))
    return answer
  }

  private async logIn({ body, sequence }: Packet): Promise<Answer> {
    const login = readLogin(body, this.login?.capabilities)
    this.learnPassword()
    if (login.user !== this.login?.user) this.password = undefined
    this.login = login
    this.defaultDatabase = login.database
    this.session.capabilities &= login.capabilities
    this.session.expects = 'proof'
    const answer = await this.session.exchange(login.body, sequence)
    const nonce = nonceOf(answer.bytes.subarray(4))
    this.challenge = nonce && { nonce }
    return answer
  }

  private async execute(statement: Statement, { usesCopy, fails }: Execution): Promise<Answer> {
    const { session, statements } = this
    const { body, request, prepared } = statement
    if (fails === true) {
      // A COMMIT that fails has ended its transaction too.
      if (request.script.boundaries.some((one) => one !== 'begin')) await session.run('ROLLBACK')
      // A server can only fail to release a lock by losing the session, which releases it too.
      if (this.visit?.holdsLock === true && request.script.calls.has('release_lock')) await this.useOriginal()
      prepared?.longData.splice(0)
      return { bytes: INJECTED_ERROR }
    }
    const sql = usesCopy ? await this.forCopy(statement) : await this.forOriginal(request.sql)
    const sent = withSql(prepared?.body ?? body, request.sql, sql)
    if (sent === undefined) throw new Obstructed('server-wide', 'a statement that is not in UTF-8')
    const copy = this.visit?.copy
    if (body[0] === COM.prepare) return await statements.prepare(prepared!, copy?.name, sent)
    copy?.knowledge.received(new SqlRequest('mysql', sql))
    this.isExecutingOnCopy = usesCopy
    const answer = await (prepared ? statements.execute(prepared, copy?.name, sent, body) : session.exchange(sent))
    this.isExecutingOnCopy = false
    this.followLocks(request, answer)
    if (answer.response !== undefined && MAY_CHANGE_DEFAULT.test(sql)) {
      const name = await session.run('SELECT database()')
      this.defaultDatabase = name === copy?.name ? copy.names.original : name
    }
    return answer
  }

  private followLocks({ script: { calls } }: SqlRequest, { response }: Answer): void {
    if (!['get_lock', 'release_lock', 'release_all_locks'].some((name) => calls.has(name))) return
    const row = response?.results[0]?.rows[0]
    // The answer 0, as text or as a binary row.
    const isRefused = row !== undefined && (textOf(row) === '\x010' || row.every((byte) => byte === 0))
    const holdsLock = calls.has('get_lock') && !isRefused
    if (this.visit === undefined) this.holdsLockOfTests = holdsLock
    else this.visit.holdsLock = holdsLock
  }

  private async forOriginal(sql: string): Promise<string> {
    await this.useOriginal()
    this.savedVariables ??= new SavedVariables(this.session)
    return sql.replace(KILLED_THREAD, (id) => String(this.server.threadIds.get(Number(id)) ?? id))
  }

  private async forCopy({ request: { sql, script }, prepared, database }: Statement): Promise<string> {
    const { session, defaultDatabase } = this
    // A new connection without a default database has not shown yet which one it will use.
    const original = database ?? this.server.lastCopied()
    const copy = original?.currentCopy
    const defaults = [defaultDatabase, prepared?.database ?? '']
    if (copy === undefined || defaults.some((name) => name !== '' && name !== copy.names.original))
      throw new Obstructed('server-wide', `the database ${database?.name ?? defaultDatabase}`)
    refuseUncopiedState(findReach(script, original!.knowledge.schema!.catalog), copy.omissions)
    const contained = containStatements(sql, copy.names)
    if (this.visit?.copy !== copy) {
      if (session.isInTransaction) throw new Obstructed('open transaction')
      const sqlMode = await session.run('SELECT @@sql_mode')
      if (defaultDatabase !== '') await session.run(`USE ${copy.name}`)
      this.visit = { copy, sqlMode }
      copy.knowledge.clients.add(session)
    }
    if (/\\['"]/.test(sql) && this.visit.sqlMode.includes('NO_BACKSLASH_ESCAPES'))
      throw new Obstructed('server-wide', 'a statement that Petrel cannot read')
    if (script.calls.has('get_lock') && this.holdsLockOfTests) throw new Obstructed('session state', 'a named lock')
    await this.savedVariables?.saveBefore(sql)
    return contained
  }

  private async useOriginal(): Promise<void> {
    const { session, visit, defaultDatabase } = this
    if (visit === undefined) return
    await session.run('ROLLBACK')
    await session.run('UNLOCK TABLES')
    if (visit.holdsLock !== undefined && !this.holdsLockOfTests) await session.run('DO RELEASE_ALL_LOCKS()')
    if (defaultDatabase !== '') await session.run(`USE ${quoted(defaultDatabase)}`)
    await this.savedVariables?.restore()
    visit.copy.knowledge.clients.delete(session)
    this.reader.rolledBack()
    this.visit = undefined
  }
}
