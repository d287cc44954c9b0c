import type { StoreQuery, StoreSnapshot, StoreState } from '../../../services/script/service-provider.ts'

const NOT_SYSTEM = "NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')"
const TABLES = `SELECT table_schema AS db, table_name AS name FROM information_schema.tables
  WHERE table_schema ${NOT_SYSTEM} AND table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') ORDER BY 1, 2`
const TRIGGERS = `SELECT trigger_schema AS db, trigger_name AS name, event_object_table AS target
  FROM information_schema.triggers WHERE trigger_schema ${NOT_SYSTEM} ORDER BY action_order`
const HOLDERS = 'SELECT trx_mysql_thread_id AS id FROM information_schema.innodb_trx'
const BINARY = /^(?:\w*(?:binary|blob|point|linestring|polygon)|bit|geom|vector)/
const NUMERIC = /^(?:(?:tiny|small|medium|big)?int|decimal|float|double|year)/
const NULL = 'N'

type Column = Readonly<Record<'Field' | 'Type' | 'Key' | 'Extra', string>>

interface Named {
  readonly db: string
  readonly name: string
}

interface Table extends Named {
  readonly columns: readonly Column[]
}

function quoted(name: string): string {
  return `\`${name.replaceAll('`', '``')}\``
}

function pathOf({ db, name }: Named): string {
  return `${quoted(db)}.${quoted(name)}`
}

/** SQL that reads a column as hex, so that one statement can read all tables and values can be restored exactly. */
function hexOf({ Field, Type }: Column): string {
  // A FLOAT prints only six digits.
  const value = quoted(Field) + (Type.startsWith('float') ? ' + 0e0' : '')
  return `IFNULL(HEX(CAST(${value} AS ${BINARY.test(Type) ? 'BINARY' : 'CHAR'})), '${NULL}')`
}

function jsonOf(hex: string, { Type }: Column): unknown {
  if (hex === NULL) return null
  if (BINARY.test(Type)) return hex.toLowerCase()
  const text = Buffer.from(hex, 'hex').toString()
  if (NUMERIC.test(Type)) return text.length < 16 ? Number(text) : text
  return Type === 'json' ? JSON.parse(text) : /^(?:datetime|timestamp)/.test(Type) ? `${text.replace(' ', 'T')}Z` : text
}

function refill(table: Table, rows: readonly string[]): string {
  const isStored = (_: unknown, at: number): boolean => !/(?:VIRTUAL|STORED) GENERATED/.test(table.columns[at]!.Extra)
  const literal = (hex: string, at: number): string =>
    hex === NULL ? 'NULL' : BINARY.test(table.columns[at]!.Type) ? `x'${hex}'` : `CONVERT(x'${hex}' USING utf8mb4)`
  const names = table.columns.filter(isStored).map(({ Field }) => quoted(Field))
  const values = rows.map((row) => `(${row.split(',').map(literal).filter(isStored).join()})`)
  const insert = rows.length === 0 ? '' : `INSERT INTO ${pathOf(table)} (${names.join()}) VALUES ${values.join()};`
  return `DELETE FROM ${pathOf(table)}; ${insert}`
}

export class MysqlState implements StoreState {
  private readonly query: StoreQuery
  private readonly database: string
  private readonly known = new Map<string, Table>()

  constructor(query: StoreQuery, database: string) {
    this.query = query
    this.database = database
  }

  async spreadIds(firstId: number, spacing: number, ranges: number): Promise<void> {
    const counted = (await this.tables()).filter(({ columns }) =>
      columns.some(({ Type, Extra }) => Extra.includes('auto_increment') && /^(?:big)?int/.test(Type)),
    )
    const changes = counted.map(
      (table, at) => `ALTER TABLE ${pathOf(table)} AUTO_INCREMENT = ${firstId + spacing * ((at + 1) % ranges)}`,
    )
    if (changes.length > 0) await this.query(changes.join(';'))
  }

  async snapshot(): Promise<StoreSnapshot> {
    const tables = Array.from(
      await this.read(),
      ([{ db, name, columns }, rows]) =>
        [
          db === this.database ? name : `${db}.${name}`,
          {
            key: columns.filter(({ Key }) => Key === 'PRI').map(({ Field }) => Field),
            rows: rows.map((row) =>
              Object.fromEntries(row.split(',').map((hex, at) => [columns[at]!.Field, jsonOf(hex, columns[at]!)])),
            ),
          },
        ] as const,
    )
    const holders = await this.query<{ id: number }[]>(HOLDERS)
    const sessions =
      holders.length === 0 ? [] : await this.query<{ Id: number; Command: string; Time: number }[]>('SHOW PROCESSLIST')
    const idle = sessions.filter(
      ({ Id, Command, Time }) => Command === 'Sleep' && Time > 1 && holders.some(({ id }) => id === Id),
    )
    return { tables: Object.fromEntries(tables), held: idle.length }
  }

  async save(): Promise<() => Promise<void>> {
    const saved = await this.read()
    const triggers = await this.query<(Named & { target: string })[]>(TRIGGERS)
    return async () => {
      const changed = [...(await this.read())].flatMap(([table, rows]) =>
        JSON.stringify(rows) === JSON.stringify(saved.get(table) ?? []) ? [] : table,
      )
      if (changed.length === 0) return
      // Triggers cannot be turned off, so they are dropped and created again.
      const creations: string[] = []
      for (const trigger of triggers.filter(({ db, target }) =>
        changed.some((table) => table.db === db && table.name === target),
      )) {
        const [shown] = await this.query<Record<string, string>[]>(
          `SHOW CREATE TRIGGER ${pathOf(trigger)}; DROP TRIGGER ${pathOf(trigger)}`,
        )
        creations.push(
          `USE ${quoted(trigger.db)}; SET sql_mode = '${shown!['sql_mode']}'; ${shown!['SQL Original Statement']}\n;`,
        )
      }
      await this.query(`SET @petrel_mode = @@sql_mode, sql_mode = 'NO_AUTO_VALUE_ON_ZERO', foreign_key_checks = 0;
        BEGIN; ${changed.map((table) => refill(table, saved.get(table) ?? [])).join(' ')} COMMIT; ${creations.join(' ')}
        SET sql_mode = @petrel_mode, foreign_key_checks = 1; USE ${quoted(this.database)}`)
    }
  }

  private async tables(): Promise<readonly Table[]> {
    const names = await this.query<Named[]>(TABLES)
    for (const table of names)
      if (!this.known.has(pathOf(table))) {
        const shown = await this.query<Column[]>(`SHOW COLUMNS FROM ${pathOf(table)}`)
        this.known.set(pathOf(table), {
          ...table,
          columns: shown.map((column) => ({ ...column, Type: String(column.Type) })),
        })
      }
    return names.map((table) => this.known.get(pathOf(table))!)
  }

  private async read(): Promise<ReadonlyMap<Table, readonly string[]>> {
    const tables = await this.tables()
    const parts = tables.map(
      (table, at) =>
        `SELECT ${at} AS position, CONCAT_WS(',', ${table.columns.map(hexOf).join()}) AS cells FROM ${pathOf(table)}`,
    )
    const found =
      parts.length === 0 ? [] : await this.query<{ position: number; cells: string }[]>(parts.join(' UNION ALL '))
    const rows = new Map(tables.map((table): [Table, string[]] => [table, []]))
    for (const { position, cells } of found) rows.get(tables[position]!)!.push(cells)
    return rows
  }
}
