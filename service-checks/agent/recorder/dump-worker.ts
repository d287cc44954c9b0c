/** The thread that reads databases, out of reach of a test's mocks and fake timers. It gets one order at a time. */
import { parentPort, workerData } from 'node:worker_threads'
import type { Connection, StoreClient } from '../../../stores/databases/definition.ts'
import { STORES } from '../../../stores/databases/stores.ts'
import type { Fixture } from '../../journeys/format/journey.ts'
import type { Dump, DumpOrder } from './dumper.ts'
import { type DatabaseAddress, type DumpedSchema, type DumpFailure, SUFFIXES } from './protocol.ts'
import { RowWriter } from './row-files.ts'
import { SharedFolder } from './shared-folder.ts'
import { escapeRegExp } from '../../../sim/encoding/regexp.ts'

/** To drop or copy a database, PostgreSQL waits five seconds for the other connections to end. */
const IDLE_MS = 2000
/** A test may hold a lock until it has its response, and must not time out meanwhile. MySQL knows no shorter time. */
const LOCK_TIMEOUT_MS = 1000
/** Test files that each have their own tables would otherwise keep replacing the schema. */
const MAX_SCHEMA_DUMPS = 3
/** The codes of PostgreSQL, MySQL and MongoDB. */
const FAILURES: Readonly<Record<string, DumpFailure>> = {
  '55P03': 'lock',
  ER_LOCK_WAIT_TIMEOUT: 'lock',
  '28P01': 'login',
  '28000': 'login',
  ER_ACCESS_DENIED_ERROR: 'login',
  13: 'login',
  18: 'login',
}

const folder = new SharedFolder(workerData as string)
const rowWriter = new RowWriter((lines) => folder.append(SUFFIXES.rows, lines))
const readers = new Map<string, { readonly reader: Connection; readonly idleTimer: NodeJS.Timeout }>()
/** The tables whose definitions a dumped schema is known to have, each after its kind of database. */
const definedTables = new Set<string>()
let schemaDumps = 0

/** A connection that cannot be closed has already been lost. */
function close(reader: Connection): void {
  reader.close().catch(() => {})
}

async function read(order: DumpOrder): Promise<Fixture> {
  const { address, needsSchema, keepsConnection } = order
  const client = await STORES[address.kind].client()
  const key = JSON.stringify(address)
  const earlier = readers.get(key)
  readers.delete(key)
  clearTimeout(earlier?.idleTimer)
  const reader =
    earlier?.reader ?? (await client.connect(address, { isReadOnly: true, lockTimeoutMs: LOCK_TIMEOUT_MS }))
  try {
    const whole = await client.fixtures!.dump(reader.query)
    const fixture = without(whole, (await client.copiesOfSchema?.(address, reader.query)) ?? [])
    if (needsSchema) await saveSchema(client, address, reader, Object.keys(fixture.tables))
    const closeIdle = (): void => {
      readers.delete(key)
      close(reader)
    }
    readers.set(key, { reader, idleTimer: setTimeout(closeIdle, keepsConnection ? IDLE_MS : 0) })
    return fixture
  } catch (error) {
    close(reader)
    // The tests may have ended the earlier connection, to drop its database.
    if (earlier !== undefined && failureOf(error) === 'other') return await read(order)
    throw error
  }
}

function without(fixture: Fixture, schemas: readonly string[]): Fixture {
  if (schemas.length === 0) return fixture
  const isOwn = (name: string): boolean => !schemas.some((schema) => name.startsWith(`${schema}.`))
  const ownOf = <Value>(byName: Readonly<Record<string, Value>>): Record<string, Value> =>
    Object.fromEntries(Object.entries(byName).filter(([name]) => isOwn(name)))
  const { tables, sequences, views } = fixture
  return { ...fixture, tables: ownOf(tables), sequences: sequences && ownOf(sequences), views: views?.filter(isOwn) }
}

/** The tests may drop their database when they end, so it is read now, and again if it gets other tables. */
async function saveSchema(
  client: StoreClient,
  address: DatabaseAddress,
  reader: Connection,
  tables: readonly string[],
): Promise<void> {
  const { kind, schema } = address
  const isDefined = (): boolean => tables.every((table) => definedTables.has(`${kind} ${table}`))
  if (schemaDumps >= MAX_SCHEMA_DUMPS || (tables.length > 0 && isDefined())) return
  const name = kind + SUFFIXES.schema
  const saved = JSON.parse(folder.read(name) ?? 'null') as DumpedSchema | null
  if (saved !== null && 'failure' in saved) return
  const mentioned = tables.filter((table) =>
    new RegExp(`[\\s."\`]${escapeRegExp(table)}[\\s"\`]`).test(saved?.text ?? ''),
  )
  for (const table of [...mentioned, ...(saved?.tables ?? [])]) definedTables.add(`${kind} ${table}`)
  if (saved !== null && isDefined()) return
  schemaDumps++
  const head = { kind, schema }
  const dumped: DumpedSchema = await client.dumpSchema!(address, reader.query).then(
    (text) => ({ ...head, text, tables }),
    (error: Error) => ({ ...head, failure: error.message }),
  )
  if (saved === null || 'text' in dumped) folder.write(name, JSON.stringify(dumped))
}

function failureOf(error: unknown): DumpFailure {
  const { code, message } = error as NodeJS.ErrnoException
  if (error instanceof RangeError) return 'size'
  // Without a password, pg fails before the server can.
  return FAILURES[String(code)] ?? (message.startsWith('SASL') ? 'login' : 'other')
}

async function dump(order: DumpOrder): Promise<Dump> {
  try {
    return rowWriter.store(await read(order))
  } catch (error) {
    const { message, code } = error as NodeJS.ErrnoException
    return { cause: failureOf(error), reason: message || String(code) }
  }
}

parentPort!.on('message', async (order: DumpOrder) => parentPort!.postMessage(await dump(order), []))
