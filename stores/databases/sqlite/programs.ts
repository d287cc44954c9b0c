/** Finds the tables of a statement in the program that SQLite compiles for it, which includes triggers and cascades. */
import sqlite from 'node-sqlite3-wasm'
import type { DataAccess } from '../../contract/data-access.ts'
import { accessTo, EVERY_ROW, type Filters } from '../data/access.ts'
import { split, tokenize } from '../sql/tokens.ts'
import type { SqliteSchema } from './dump.ts'

interface Instruction {
  readonly opcode: string
  readonly p1: number
  readonly p2: number
}

const READING = new Set(['OpenRead', 'ReopenIdx'])
/** The opcodes that change the schema, or use a table that has no pages. */
const OPAQUE = new Set(['CreateBtree', 'Destroy', 'ParseSchema', 'SetCookie', 'VOpen', 'VUpdate', 'Vacuum'])

/** An empty database with the schema of another. */
export class StatementCompiler {
  private readonly database = new sqlite.Database(':memory:')
  private readonly tablesByPage = new Map<number, string>()
  private readonly known = new Map<string, DataAccess | undefined>()

  constructor({ objects }: SqliteSchema) {
    this.database.exec('PRAGMA foreign_keys = ON')
    // A schema that needs a function of the application cannot be built here. Then no statement on a table compiles.
    if (!this.succeeds(`BEGIN; ${objects.map(({ sql }) => `${sql}\n;`).join('')} COMMIT`)) this.succeeds('ROLLBACK')
    const trees = this.database.all("SELECT rootpage, tbl_name FROM sqlite_schema WHERE tbl_name NOT GLOB 'sqlite_*'")
    for (const { rootpage, tbl_name: table } of trees) this.tablesByPage.set(Number(rootpage), String(table))
  }

  /** What the statement may do outside a transaction. Undefined if that is not known. */
  accessOf(sql: string): DataAccess | undefined {
    if (!this.known.has(sql)) this.known.set(sql, this.compile(sql))
    return this.known.get(sql)
  }

  close(): void {
    this.database.close()
  }

  private compile(sql: string): DataAccess | undefined {
    const statements = split(tokenize(sql, 'postgres') ?? [], ';').filter(({ length }) => length > 0)
    const program = statements.length === 1 ? this.programOf(sql) : undefined
    if (program === undefined || program.some(({ opcode }) => OPAQUE.has(opcode))) return undefined
    const read = program.filter(({ opcode }) => READING.has(opcode)).map(({ p2 }) => p2)
    const written = program.flatMap(({ opcode, p1, p2 }) =>
      opcode === 'OpenWrite' ? p2 : opcode === 'Clear' ? p1 : [],
    )
    return accessTo(this.tablesAt([...read, ...written]), this.tablesAt(written))
  }

  private tablesAt(pages: readonly number[]): Filters {
    return new Map(pages.flatMap((page) => this.tablesByPage.get(page) ?? []).map((table) => [table, EVERY_ROW]))
  }

  private programOf(sql: string): readonly Instruction[] | undefined {
    try {
      return this.database.all(`EXPLAIN ${sql}`) as unknown as Instruction[]
    } catch (error) {
      if (error instanceof sqlite.SQLite3Error) return undefined
      throw error
    }
  }

  private succeeds(sql: string): boolean {
    try {
      this.database.exec(sql)
      return true
    } catch (error) {
      if (error instanceof sqlite.SQLite3Error) return false
      throw error
    }
  }
}
