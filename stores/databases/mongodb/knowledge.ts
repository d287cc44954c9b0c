import type { Document } from 'bson'
import type { DataAccess } from '../../contract/data-access.ts'
import { accessTo, EVERY_ROW, NO_ACCESS, READS_EVERYTHING, WRITES_EVERYTHING } from '../data/access.ts'
import type { Scope } from '../data/mirrored-state.ts'
import type { UniqueKey } from '../sql/catalog.ts'
import { deleting, type DocumentAccess, inserting, isDocument, matching, updating } from './filters.ts'

export interface Collection {
  readonly $db: string
  readonly name: string
  /** As the server lists it, or `encrypted`. */
  readonly type: string
  readonly isView: boolean
  readonly hasCollation: boolean
  /** Apart from that of `_id`. */
  readonly uniqueKeys: readonly UniqueKey[]
}

const QUERIES = new Set(['find', 'count', 'distinct', 'aggregate'])
const WRITES = new Set(['insert', 'update', 'delete', 'findAndModify', 'findandmodify'])
/** A cursor's query was given in an earlier command. */
const OTHER_READS = /^(?:getMore|list\w+|explain|\w+Stats|dataSize)$/
const WITHOUT_DATA =
  /^(?:(?:commit|abort)Transaction|\w+Status|getParameter|whatsmyuri|(?:start|refresh)Sessions?|logout)$/

/** Every field of a command, at any depth. */
export function* fieldsIn(value: unknown): Generator<readonly [name: string, value: unknown]> {
  for (const field of Array.isArray(value) || isDocument(value) ? Object.entries(value) : []) {
    yield field
    yield* fieldsIn(field[1])
  }
}

function listOf(value: unknown): readonly (Document | null)[] {
  return Array.isArray(value) ? value : []
}

function statementsOf(name: string, body: Document, keys: readonly UniqueKey[]): readonly DocumentAccess[] {
  if (name === 'insert') return listOf(body['documents']).map((document) => inserting(document, keys))
  if (name === 'delete') return listOf(body['deletes']).map((one) => deleting(one?.['q']))
  if (name === 'update')
    return listOf(body['updates']).map((one) => updating(one?.['q'], one?.['u'], Boolean(one?.['upsert']), keys))
  if (QUERIES.has(name))
    return [{ reads: [matching(body['filter'] ?? body['query'] ?? body['pipeline']?.[0]?.$match)], writes: [] }]
  return [
    body['remove'] ? deleting(body['query']) : updating(body['query'], body['update'], Boolean(body['upsert']), keys),
  ]
}

/** Undefined if the reply does not tell. */
function hasChanged(name: string, reply: Document): boolean | undefined {
  if (name === 'update')
    return reply['nModified'] === undefined ? undefined : reply['nModified'] > 0 || 'upserted' in reply
  if (name === 'insert' || name === 'delete') return reply['n'] === undefined ? undefined : reply['n'] > 0
  return reply['lastErrorObject']?.n === 0 ? false : undefined
}

/** What one run knows about a MongoDB server. A command names every collection that it uses, unless one is a view. */
export class Knowledge {
  /** By name in snapshots. Undefined until the data has been read. */
  collections: ReadonlyMap<string, Collection> | undefined
  /** The commands of each open transaction, which can move between the connections of a pool. */
  readonly transactions = new Map<string, (() => DataAccess)[]>()
  readonly database: string
  readonly scope: Scope

  constructor(database: string, scope: Scope) {
    this.scope = scope
    this.database = database
  }

  tableOf($db: string, collection: string): string {
    return $db === this.database || this.scope === 'database' ? collection : `${$db}.${collection}`
  }

  /** What a command does outside a transaction. */
  accessOf(name: string, body: Document, reply: () => Document): DataAccess {
    if (WITHOUT_DATA.test(name)) return NO_ACCESS
    if (OTHER_READS.test(name)) return READS_EVERYTHING
    const stages = [...fieldsIn(body['pipeline'])]
    const isKnown =
      (QUERIES.has(name) || WRITES.has(name)) && !stages.some(([field]) => field === '$out' || field === '$merge')
    if (!isKnown) return WRITES_EVERYTHING
    const joined = stages
      .filter(([field]) => field === '$lookup' || field === '$graphLookup' || field === '$unionWith')
      .map(([, stage]) => (isDocument(stage) ? (stage['from'] ?? stage['coll']) : stage))
    const names: unknown[] = [body[name], ...joined]
    const [table, ...others] = names.map((one) => this.tableOf(body['$db'], String(one)))
    const mayBeView = (one: string): boolean =>
      this.collections === undefined || this.collections.get(one)?.isView === true
    if (names.some((one) => typeof one !== 'string') || (QUERIES.has(name) && [table!, ...others].some(mayBeView)))
      return QUERIES.has(name) ? READS_EVERYTHING : WRITES_EVERYTHING
    const { reads, writes } = this.documentsOf(name, body, table!)
    const access = accessTo(
      new Map([
        ...(reads.length > 0 ? [[table!, reads] as const] : []),
        ...others.map((other) => [other, EVERY_ROW] as const),
      ]),
      new Map(QUERIES.has(name) ? [] : [[table!, writes]]),
    )
    const isChanged = QUERIES.has(name) ? false : hasChanged(name, reply())
    return { ...access, changed: isChanged === undefined ? undefined : isChanged ? [table!] : [] }
  }

  private documentsOf(name: string, body: Document, table: string): DocumentAccess {
    const collection = this.collections?.get(table)
    const parts = [body, ...listOf(body['updates']), ...listOf(body['deletes'])]
    const hasCollation = collection?.hasCollation === true || parts.some((part) => part?.['collation'] !== undefined)
    if (this.collections === undefined || hasCollation)
      return { reads: EVERY_ROW, writes: QUERIES.has(name) ? [] : EVERY_ROW }
    const statements = statementsOf(name, body, collection?.uniqueKeys ?? [])
    return { reads: statements.flatMap(({ reads }) => reads), writes: statements.flatMap(({ writes }) => writes) }
  }
}
