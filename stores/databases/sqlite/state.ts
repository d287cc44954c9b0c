import { quoted } from '../../../nodejs/helpers/sqlite-expressions.ts'
import { type IdRanges, spreadId } from '../data/id-counters.ts'
import { MirroredState } from '../data/mirrored-state.ts'
import type { Entry } from '../data/table-copy.ts'
import { spansOf } from '../sql/tokens.ts'
import { type SqliteDump, type SqliteSchema, storedColumns, type TableShape } from './dump.ts'

/** The process that has the database open carries these out. */
export interface SqliteAccess {
  read(): Promise<SqliteDump>
  /** Runs statements in one transaction, without foreign keys. */
  write(script: string): Promise<void>
}

/** Every comparison reads all rows. */
export class SqliteState extends MirroredState {
  /** As of the latest read. */
  schema: SqliteSchema = { objects: [], tables: [] }
  lastIds: SqliteDump['lastIds'] = []
  private readonly access: SqliteAccess

  constructor(access: SqliteAccess) {
    super()
    this.access = access
  }

  /** Sets the counters of a copy. `lastIds` are those of the database whose rows it has. */
  async spreadIds(ids: IdRanges, lastIds: SqliteDump['lastIds']): Promise<void> {
    const issued = new Map(lastIds)
    const counted = this.schema.tables.filter(({ rowId }) => rowId === 'key')
    if (!this.schema.objects.some(({ type, sql }) => type === 'table' && hasCounter(sql))) return
    const rows = counted.map(({ name }, at) => {
      const present = [...this.copyOf(name).entries.keys()].reduce((highest, id) => Math.max(highest, Number(id)), 0)
      const lastId = Math.max(present, issued.get(name) ?? 0)
      const start = spreadId(ids, at + 1, lastId, Number.MAX_SAFE_INTEGER)
      return `('${name.replaceAll("'", "''")}', ${start === undefined ? (issued.get(name) ?? 0) : start - 1})`
    })
    await this.access.write(`DELETE FROM sqlite_sequence; INSERT INTO sqlite_sequence VALUES ${rows.join()}`)
  }

  protected async refresh(): Promise<number> {
    const { schema, rows, lastIds } = await this.access.read()
    this.schema = schema
    this.lastIds = lastIds
    for (const [at, { name, columns, key }] of schema.tables.entries()) {
      const shape = columns.join()
      const entries = rows[at]!.map(([id, exact, values]): Entry => {
        const row = Object.fromEntries(columns.map((column, index) => [column, values[index]]))
        return { id, exact, shape, rows: [row] }
      })
      this.copyOf(name).key = key
      this.copyOf(name).replace(entries)
    }
    this.keepOnly(new Set(schema.tables.map(({ name }) => name)))
    return 0
  }

  /** SQLite cannot switch triggers off, so they are dropped meanwhile. */
  protected async restore(): Promise<void> {
    const changes = this.schema.tables.flatMap((table) => this.restoring(table))
    if (changes.length === 0) return
    const triggers = this.schema.objects.filter(({ type }) => type === 'trigger')
    const drops = triggers.map(({ name }) => `DROP TRIGGER ${quoted(name)}`)
    const indexes = (this.schema.fullTextIndexes ?? []).map(quoted)
    const rebuilds = indexes.map((name) => `INSERT INTO ${name} (${name}) VALUES ('rebuild')`)
    await this.access.write(scriptOf([...drops, ...changes, ...rebuilds, ...triggers.map(({ sql }) => sql)]))
  }

  /** Rows are stored in the order of their ids, so only those that differ need to be written. */
  private restoring(table: TableShape): readonly string[] {
    const { added, removed } = this.copyOf(table.name)
    const name = `main.${quoted(table.name)}`
    const id = table.rowId === 'none' ? table.key.map(quoted).join() : '_rowid_'
    return [
      ...added.map((entry) => `DELETE FROM ${name} WHERE (${id}) = (${entry.id})`),
      ...removed.map(({ exact }) => `INSERT INTO ${name} (${storedColumns(table).join()}) VALUES (${exact})`),
    ]
  }
}

/** A statement of the schema can end in a comment. */
function scriptOf(statements: readonly string[]): string {
  return statements.join('\n;')
}

/**
 * The statements that create an empty copy. A row id is usually one more than the highest, and then nothing tells it from
 * data. In the copy it has a counter, which can be moved.
 */
export function copyScript({ objects, tables }: SqliteSchema): string {
  const counted = new Set(tables.filter(({ rowId }) => rowId === 'key').map(({ name }) => name))
  return scriptOf(
    objects.map(({ type, name, sql }) => (type === 'table' && counted.has(name) ? withCounter(sql) : sql)),
  )
}

function hasCounter(sql: string): boolean {
  return spansOf(sql, 'postgres').some(({ kind, text }) => kind === 'word' && text === 'autoincrement')
}

/** Both `id INTEGER PRIMARY KEY [ASC] [ON CONFLICT …]` and `PRIMARY KEY (id)` take the keyword at their end. */
function withCounter(sql: string): string {
  const spans = spansOf(sql, 'postgres')
  const isWord = (at: number, word: string): boolean => spans[at]?.kind === 'word' && spans[at].text === word
  let last = spans.findIndex((_, at) => isWord(at - 1, 'primary') && isWord(at, 'key'))
  if (last < 0 || hasCounter(sql)) return sql
  if (spans[last + 1]?.text === '(')
    last = spans.findIndex(({ kind, text }, at) => at > last && kind === 'symbol' && text === ')') - 1
  else {
    if (isWord(last + 1, 'asc')) last += 1
    if (isWord(last + 1, 'on')) last += ['on', 'conflict', 'resolution'].length
  }
  const { end } = spans[last]!
  return `${sql.slice(0, end)} AUTOINCREMENT${sql.slice(end)}`
}
