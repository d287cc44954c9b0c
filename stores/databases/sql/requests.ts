import type { Statement } from '../../contract/statements.ts'
import { type DataAccess, type StatementOutline, unionOf } from '../../contract/data-access.ts'
import { accessTo, committing, type Filters, READS_EVERYTHING, uncommitted, WRITES_EVERYTHING } from '../data/access.ts'
import type { Catalog } from './catalog.ts'
import type { Parameter } from './known-values.ts'
import { outlineSql } from './outline.ts'
import { Reach } from './reach.ts'
import { type Boundary, parseRequest, type Script } from './script.ts'
import { describeSql } from './statement.ts'
import type { Dialect } from './tokens.ts'
import { usedNames } from './used-columns.ts'

/** Scripts are cached by their text, so this saves reading a statement again in every run. */
const namesByScript = new WeakMap<Script, readonly string[] | undefined>()

/** One request with SQL, and the values of its parameters. */
export class SqlRequest {
  readonly sql: string
  private readonly dialect: Dialect
  private readonly parameters: () => readonly Parameter[]
  private cached: readonly [Catalog, Reach] | undefined

  constructor(dialect: Dialect, sql: string, parameters: () => readonly Parameter[] = () => []) {
    this.dialect = dialect
    this.sql = sql
    this.parameters = parameters
  }

  get script(): Script {
    return parseRequest(this.sql, this.dialect)
  }

  describe(): Statement {
    return describeSql(this.sql, this.dialect, this.parameters())
  }

  outline(): StatementOutline {
    return outlineSql(this.sql, this.dialect)
  }

  reach(catalog: Catalog): Reach {
    if (this.cached?.[0] !== catalog) this.cached = [catalog, new Reach(catalog, this.script, this.parameters())]
    return this.cached[1]
  }

  /** What it may do outside a transaction, by its text. `widen` can add to the rows that it reads. */
  access(catalog: Catalog | undefined, widen = (reach: Reach): Filters => reach.reads): DataAccess {
    const { script } = this
    if (catalog === undefined) return this.accessWithoutCatalog()
    const reach = this.reach(catalog)
    if (reach.isOpaque || reach.coordinates) return WRITES_EVERYTHING
    // The query of a cursor was given in an earlier request.
    const usesCursor = script.keywords.has('move') || (script.keywords.has('fetch') && !script.keywords.has('select'))
    const byRows = accessTo(widen(reach), reach.writes)
    const names = reach.isDirectRead ? this.usedNames() : undefined
    const access = names === undefined ? byRows : { ...byRows, rows: byRows.rows!.map((one) => ({ ...one, names })) }
    const widened = usesCursor ? unionOf([access, READS_EVERYTHING]) : access
    return reach.hasSideEffect ? { ...widened, effect: 'commit' } : widened
  }

  private usedNames(): readonly string[] | undefined {
    const { script } = this
    if (!namesByScript.has(script)) namesByScript.set(script, usedNames(this.sql, this.dialect, script))
    return namesByScript.get(script)
  }

  private accessWithoutCatalog(): DataAccess {
    const { isOpaque, relations, calls, keywords } = this.script
    const mayWrite =
      isOpaque || calls.size > 0 || keywords.has('notify') || relations.some(({ verb }) => verb !== 'read')
    return mayWrite ? WRITES_EVERYTHING : relations.length > 0 ? READS_EVERYTHING : accessTo(new Map(), new Map())
  }
}

/** Follows the transactions of one connection, to tell writes from commits. */
export class Transactions {
  /** The requests of the open transaction. */
  private open: (() => DataAccess)[] | undefined

  get isOpen(): boolean {
    return this.open !== undefined
  }

  /** Takes the next request, with what it would do outside a transaction. Returns what it does in its place. */
  add(boundaries: readonly Boundary[], alone: () => DataAccess): () => DataAccess {
    const committed = boundaries.includes('commit') ? (this.open ?? []) : undefined
    for (const boundary of boundaries) this.open = boundary === 'begin' ? (this.open ?? []) : undefined
    this.open?.push(alone)
    if (committed !== undefined) return () => unionOf([alone(), ...committed.map((earlier) => committing(earlier()))])
    return this.open === undefined ? alone : () => uncommitted(alone())
  }
}
