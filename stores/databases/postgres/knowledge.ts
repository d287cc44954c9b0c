import { type DataAccess, hasTable, unionOf } from '../../contract/data-access.ts'
import { NO_ACCESS, WRITES_EVERYTHING } from '../data/access.ts'
import type { SqlRequest } from '../sql/requests.ts'
import type { Schema } from './catalog.ts'
import type { Access } from './reports.ts'

/** What one run knows about a PostgreSQL server. */
export class Knowledge {
  /** Whether the server's reports have passed their test. */
  readonly isObserved: boolean
  /** By the name of the database. */
  readonly schemas: Map<string, Schema>
  /** Each gets what the server reports about one connection. */
  readonly listeners = new Map<number, (accesses: readonly Access[]) => void>()
  /** Each gets what the server reports about all connections. */
  readonly logs: Access[][] = []

  constructor(isObserved: boolean, schemas: Iterable<readonly [string, Schema]>) {
    this.isObserved = isObserved
    this.schemas = new Map(schemas)
  }

  /** PostgreSQL has no dirty reads, so this holds at every isolation level. */
  isIsolated(database: string, request: SqlRequest): boolean {
    const catalog = this.schemas.get(database)?.catalog
    const { relations, boundaries } = request.script
    if (catalog === undefined || relations.length === 0 || boundaries.length > 0) return false
    const { isOpaque, coordinates, mayTruncate, testsLocks } = request.reach(catalog)
    return !(isOpaque || coordinates || mayTruncate || testsLocks)
  }

  usesSnapshot(database: string, request: SqlRequest): boolean {
    const catalog = this.schemas.get(database)?.catalog
    return catalog === undefined || request.reach(catalog).usesSnapshot
  }

  /** Adds what the server saw to what the text says, because the server sees neither a branch not taken nor an UPDATE of no rows. */
  accessOf(database: string, request: SqlRequest, observed: readonly Access[]): DataAccess {
    const catalog = this.schemas.get(database)?.catalog
    const byText = request.access(catalog)
    if (!this.isObserved) return byText
    const [reads, changed] = [new Set<string>(), new Set<string>()]
    for (const { kind, relation } of observed) {
      const table = catalog?.relations.get(relation)?.table ?? undefined
      if (kind === 'overflowed' || (kind !== 'read table' && table === undefined)) return WRITES_EVERYTHING
      if (table !== undefined) (kind === 'read table' ? reads : changed).add(table)
    }
    // TRUNCATE and DDL change rows without passing the hooks.
    const isComplete = catalog !== undefined && !request.reach(catalog).mayTruncate
    const unexpected: DataAccess = {
      ...NO_ACCESS,
      effect: changed.size > 0 ? 'commit' : 'read',
      reads: [...reads].filter((table) => !hasTable(byText.reads, table)),
      writes: [...changed].filter((table) => !hasTable(byText.writes, table)),
    }
    return { ...unionOf([byText, unexpected]), changed: isComplete ? [...changed] : undefined }
  }
}
