import type { StoreQuery } from '../../contract/service-provider.ts'
import { type Ageing, ageText } from '../data/ageing.ts'
import { type IdRanges, spreadId } from '../data/id-counters.ts'
import { MirroredState, type Scope } from '../data/mirrored-state.ts'
import type { RowWrite } from '../sql/reach.ts'
import type { SqlRequest } from '../sql/requests.ts'
import { maxIntegerOf, quoted, readSchema, type Schema, type Table } from './catalog.ts'
import type { Knowledge } from './knowledge.ts'
import { editCells, entriesOf, restoration, rowsQuery } from './rows.ts'
import { type Reading, WrittenRows } from './written-rows.ts'

const HOLDERS = 'SELECT trx_mysql_thread_id AS id FROM information_schema.innodb_trx'
/** Without the PROCESS privilege, open transactions cannot be listed. */
export const NEEDS_PRIVILEGE = 1227

interface Process {
  readonly Id: number
  readonly db: string | null
  readonly Command: string
  /** In seconds. */
  readonly Time: number
}

/** Where the counters continue, for those that have room. */
export function spreadCounters(tables: readonly Table[], ids: IdRanges): readonly (readonly [Table, number])[] {
  const counters = tables.flatMap((table) => {
    const maxId = maxIntegerOf(table.columns.find(({ isCounter }) => isCounter)?.type ?? '')
    return maxId === undefined ? [] : { table, maxId }
  })
  // Large counters come first, so that a small one does not shift their ranges.
  counters.sort((a, b) => Number(b.maxId > ids.firstId) - Number(a.maxId > ids.firstId))
  return counters.flatMap(({ table, maxId }, at) => {
    const start = spreadId(ids, at + 1, table.lastId, maxId)
    return start === undefined ? [] : [[table, start] as const]
  })
}

/** On a server of Petrel's own, the statements that have reached it tell which rows may have changed. Otherwise it reads all. */
export class MysqlState extends MirroredState {
  private readonly knowledge: Knowledge
  private readonly query: StoreQuery
  private readonly database: string
  private readonly scope: Scope
  /** The requests whose writes have not been read back since their transactions ended. */
  private readonly log: SqlRequest[] = []
  /** Undefined until the log has every write that the copies may lack. */
  private schema: Schema | undefined
  private finders: readonly WrittenRows[] = []
  /** The ids of the entries that a reset has written. */
  private readonly restored = new Map<Table, readonly string[]>()

  constructor(knowledge: Knowledge, query: StoreQuery, database: string, scope: Scope) {
    super()
    this.scope = scope
    this.knowledge = knowledge
    this.query = query
    this.database = database
    knowledge.logs.push(this.log)
  }

  /** The server has restarted, and may have lost commits. */
  forget(): void {
    this.schema = undefined
  }

  async spreadIds(firstId: number, spacing: number, ranges: number): Promise<void> {
    const { tables } = await this.readSchema()
    const starts = spreadCounters(tables, { firstId, spacing, ranges })
    const changes = starts.map(([{ path }, start]) => `ALTER TABLE ${path} AUTO_INCREMENT = ${start}`)
    if (changes.length > 0) await this.query(changes.join(';'))
  }

  protected override ageEntry(exact: string, ageing: Ageing): string {
    return editCells(exact, (text) => ageText(text, ageing))
  }

  protected async refresh(): Promise<number> {
    const logged = this.log.length
    const hasBusyClient = [...this.knowledge.clients].some(({ isBusy }) => isBusy)
    const holders = await this.query<{ id: number }[]>(HOLDERS).catch((error: { errno?: number }) => {
      if (error.errno !== NEEDS_PRIVILEGE) throw error
      return []
    })
    const allProcesses = await this.query<Process[]>('SHOW PROCESSLIST')
    const processes = allProcesses.filter(({ db }) => this.scope === 'server' || db === this.database)
    // A statement runs on after its client has gone. One of those that are running is this query.
    const running = processes.filter(({ Command }) => Command === 'Query' || Command === 'Execute')
    const wasQuiet = !hasBusyClient && running.length <= 1
    const writes = this.loggedWrites()
    const schema = writes === undefined ? await this.readSchema() : this.schema!
    if (writes === undefined)
      this.finders = schema.tables.map((table) => new WrittenRows(table, this.copyOf(table.name)))
    const isSettled = (): boolean => wasQuiet && this.log.length === logged
    await this.readRows(writes, isSettled)
    this.keepOnly(new Set(schema.tables.map(({ name }) => name)))
    if (writes === undefined) this.schema = wasQuiet ? schema : undefined
    if (wasQuiet) this.log.splice(0, logged)
    const isIdle = ({ Command, Time }: Process): boolean => Command === 'Sleep' && Time > 1
    return processes.filter((one) => isIdle(one) && holders.some(({ id }) => id === one.Id)).length
  }

  protected async restore(): Promise<void> {
    const changed = this.finders.flatMap(({ table }) => {
      const sql = restoration(table, this.copyOf(table.name))
      return sql === '' ? [] : { table, sql }
    })
    if (changed.length === 0) return
    // Triggers cannot be turned off, so they are dropped and created again.
    const creations: string[] = []
    for (const { table } of changed) {
      const { added, removed } = this.copyOf(table.name)
      this.restored.set(
        table,
        [...added, ...removed].map(({ id }) => id),
      )
      for (const trigger of table.triggers) {
        const [shown] = await this.query<Record<string, string>[]>(
          `SHOW CREATE TRIGGER ${trigger}; DROP TRIGGER ${trigger}`,
        )
        // MySQL keeps the semicolon of a trigger that was created among several statements.
        const creation = shown!['SQL Original Statement']!.replace(/;\s*$/, '')
        creations.push(`USE ${quoted(table.database)}; SET sql_mode = '${shown!['sql_mode']}'; ${creation}\n;`)
      }
    }
    // With GTIDs, which MySQL 9 has by default, a transaction may not also write the tables of other engines.
    const inside = changed.filter(({ table }) => table.isTransactional).map(({ sql }) => sql)
    const outside = changed.filter(({ table }) => !table.isTransactional).map(({ sql }) => sql)
    await this.query(`SET @petrel_mode = @@sql_mode, sql_mode = 'NO_AUTO_VALUE_ON_ZERO', foreign_key_checks = 0;
      BEGIN; ${inside.join(' ')} COMMIT; ${[...outside, ...creations].join(' ')}
      SET sql_mode = @petrel_mode, foreign_key_checks = 1; USE ${quoted(this.database)}`)
  }

  private async readSchema(): Promise<Schema> {
    return (this.knowledge.schema = await readSchema(this.query, this.database, this.scope))
  }

  /** Undefined if anything may have changed, including the schema. */
  private loggedWrites(): readonly RowWrite[] | undefined {
    const { schema } = this
    const isLogged = this.scope === 'server' || this.knowledge.seesAllRequests
    if (schema === undefined || schema.hasEvents || !isLogged) return undefined
    const reaches = this.log.map((request) => request.reach(schema.catalog))
    return reaches.some(({ isOpaque }) => isOpaque) ? undefined : reaches.flatMap(({ rowWrites }) => rowWrites)
  }

  /** Without `writes`, it reads everything. */
  private async readRows(writes: readonly RowWrite[] | undefined, isSettled: () => boolean): Promise<void> {
    const reads = this.finders.flatMap((finder): { finder: WrittenRows; reading?: Reading | undefined }[] => {
      const own = writes?.filter(({ relation }) => relation.table === finder.table.name)
      const restored = this.restored.get(finder.table) ?? []
      if (own === undefined) return [{ finder }]
      if (own.length + restored.length === 0) return []
      // New rows are found by their ids, but the counters of a copy also move backwards.
      return [{ finder, reading: this.scope === 'server' ? finder.reading(own, restored) : undefined }]
    })
    this.restored.clear()
    const queries = reads.flatMap(({ finder, reading }, at) =>
      (reading?.conditions ?? ['TRUE']).map((condition) => rowsQuery(at, finder.table, condition)),
    )
    const results =
      queries.length === 0 ? [] : await this.query<{ position: number; cells: string }[]>(queries.join(' UNION ALL '))
    const rows = reads.map((): string[] => [])
    for (const { position, cells } of results) rows[position]!.push(cells)
    for (const [at, { finder, reading }] of reads.entries()) {
      const { table } = finder
      const [copy, entries] = [this.copyOf(table.name), entriesOf(table, rows[at]!)]
      copy.key = table.columns.filter(({ isKey }) => isKey).map(({ name }) => name)
      copy.update(reading?.ids ?? copy.entries.keys(), entries)
      finder.found(entries, reading === undefined, isSettled())
    }
  }
}
