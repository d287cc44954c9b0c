/** The SQLite databases of one process. Their statements have already run when the agent reports them. */
import type { CauseStep } from '../../results/finding-cause.ts'
import { Obstructed } from '../../../stores/contract/obstacle.ts'
import { READS_EVERYTHING, WRITES_EVERYTHING } from '../../../stores/databases/data/access.ts'
import type { DatabaseCopy, DatabaseImage, Relay, SuiteDatabase } from '../../../stores/databases/relay.ts'
import { Transactions } from '../../../stores/databases/sql/requests.ts'
import type { Boundary } from '../../../stores/databases/sql/script.ts'
import { isName, spansOf } from '../../../stores/databases/sql/tokens.ts'
import type { SqliteDump } from '../../../stores/databases/sqlite/dump.ts'
import type { StatementCompiler } from '../../../stores/databases/sqlite/programs.ts'
import { copyScript, SqliteState } from '../../../stores/databases/sqlite/state.ts'
import type { DataAccess, StoreRequest } from '../../../stores/contract/data-access.ts'
import { isWrite } from '../../../sim/protocols/steps.ts'
import { SqliteText } from '../../../stores/databases/sqlite/text.ts'
import type { AgentCaller, ExecutedStatement, SqliteReading } from '../../agent/protocol.ts'
import type { LinkRequest } from './link.ts'

const NO_BYTES = Buffer.alloc(0)

function dumpIn(reading: SqliteReading): SqliteDump {
  if ('obstacle' in reading) throw new Obstructed(reading.obstacle.kind, reading.obstacle.subject)
  return reading.dump
}

export class SqliteDatabase implements SuiteDatabase {
  readonly id: number
  /** What the agent has read before the latest statement, for as long as no write has followed. */
  earlierReading: SqliteReading | undefined
  /** True while the hub looks at a statement as if it had not run yet. */
  isBeforeStatement = false
  /** The SQL that the suite has run since the latest image. */
  readonly recentSql = new Set<string>()
  private readonly process: AgentCaller
  private readonly state = new SqliteState({
    read: async () => dumpIn((this.isBeforeStatement && this.earlierReading) || (await this.read(false))),
    write: () => Promise.reject(new TypeError("The suite's database is only read.")),
  })
  private structure = ''
  private compiler: StatementCompiler | undefined

  constructor(process: AgentCaller, id: number) {
    this.process = process
    this.id = id
  }

  async image(): Promise<DatabaseImage> {
    const tables = await this.state.image()
    const { schema, lastIds } = this.state
    this.refuseUseOfOmittedTable()
    const structure = JSON.stringify(schema)
    if (structure !== this.structure) {
      const { StatementCompiler } = await import('../../../stores/databases/sqlite/programs.ts')
      this.compiler?.close()
      this.compiler = new StatementCompiler(schema)
      this.structure = structure
    }
    return { tables, structure, idCounters: JSON.stringify(lastIds) }
  }

  async describeSchema(): Promise<string> {
    if (this.structure === '') await this.image()
    return this.structure
  }

  /** The agent removes the copy at the end of the check. */
  async copy(): Promise<DatabaseCopy> {
    const { process, id: database, structure } = this
    const write = async (script: string): Promise<void> => {
      const obstacle = await process.call('writeSqliteCopy', { database, script })
      if (obstacle !== undefined) throw new Obstructed(obstacle.kind, obstacle.subject)
    }
    await process.call('dropSqliteCopy', database)
    await write(copyScript(this.state.schema))
    const state = new SqliteState({ read: async () => dumpIn(await this.read(true)), write })
    return {
      tables: () => state.image(),
      load: async (image, firstId, spacing, ranges) => {
        if (image.structure !== structure) throw new Obstructed('schema change')
        const tracker = await state.trackFrom(image.tables)
        await state.spreadIds({ firstId, spacing, ranges }, JSON.parse(image.idCounters))
        return tracker
      },
    }
  }

  accessOf({ sql }: ExecutedStatement): DataAccess {
    return this.compiler?.accessOf(sql) ?? (new SqliteText(sql).mayWrite ? WRITES_EVERYTHING : READS_EVERYTHING)
  }

  private refuseUseOfOmittedTable(): void {
    const { omittedTables = [] } = this.state.schema
    const statements = [...this.recentSql]
    this.recentSql.clear()
    // What has run before a request's first write may be the set-up of its test.
    if (this.isBeforeStatement || omittedTables.length === 0) return
    const names = new Set(
      statements.flatMap((sql) => spansOf(sql, 'mysql').filter(isName)).map(({ text }) => text.toLowerCase()),
    )
    const used = omittedTables.find((table) => names.has(table.toLowerCase()))
    if (used !== undefined) throw new Obstructed('embedded database', `the virtual table ${used}`)
  }

  private read(isCopy: boolean): Promise<SqliteReading> {
    return this.process.call('readSqlite', { database: this.id, isCopy })
  }
}

/** One connection of a driver. */
export class SqliteRelay implements Relay {
  isInTransaction = false
  private readonly process: AgentCaller
  private readonly connection: number
  private readonly database: SqliteDatabase
  private transactions = new Transactions()

  constructor(process: AgentCaller, connection: number, database: SqliteDatabase) {
    this.process = process
    this.connection = connection
    this.database = database
  }

  *split(bytes: Buffer): Iterable<LinkRequest> {
    const { database } = this
    const statement = JSON.parse(bytes.toString()) as ExecutedStatement
    const step = this.stepOf(statement)
    this.isInTransaction = statement.isInTransaction
    database.earlierReading = statement.before ?? database.earlierReading
    database.isBeforeStatement = true
    yield {
      steps: [step],
      database,
      executed: statement,
      execute: async () => {
        database.isBeforeStatement = false
        database.recentSql.add(statement.sql)
        if (isWrite(step.access())) database.earlierReading = undefined
        return NO_BYTES
      },
      refuse: async () => NO_BYTES,
      withError: (reply) => reply,
      summarize: () => replyOf(statement),
    }
    database.isBeforeStatement = false
  }

  async isBlocked(): Promise<boolean> {
    return false
  }

  async leaveCopy(): Promise<void> {
    if (this.isInTransaction) this.isInTransaction = await this.process.call('leaveSqliteCopy', this.connection)
    if (!this.isInTransaction) this.transactions = new Transactions()
  }

  async close(): Promise<void> {
    this.isInTransaction = false
  }

  private stepOf(statement: ExecutedStatement): StoreRequest {
    const { sql, step } = statement
    const access = this.transactions.add(this.boundariesOf(statement), () => this.database.accessOf(statement))
    const text = new SqliteText(sql)
    return { ...step, access, describe: () => text.describe(), outline: () => text.outline() }
  }

  /** SQLite tells whether a transaction is open, however it has begun or ended. */
  private boundariesOf({ sql, isInTransaction, error }: ExecutedStatement): readonly Boundary[] {
    const [boundary] = new SqliteText(sql).boundaries
    const isCommit = boundary === 'commit'
    if (isInTransaction) return isCommit ? ['commit', 'begin'] : this.isInTransaction ? [] : ['begin']
    if (!this.isInTransaction) return []
    return isCommit || (error === undefined && boundary !== 'rollback') ? ['commit'] : ['rollback']
  }
}

function replyOf({ error, rows, changedRows }: ExecutedStatement): CauseStep['reply'] {
  const counted = (count: number): string => `${count} ${count === 1 ? 'row' : 'rows'}`
  if (error !== undefined) return { text: error.message, errorCode: error.code }
  if (rows !== undefined) return { text: counted(rows), rows }
  if (changedRows === 0) return { text: '0 rows changed', outcome: 'no rows' }
  return changedRows === undefined ? undefined : { text: `${counted(changedRows)} changed` }
}
