/** Notices the databases that a process reaches without a socket. No trial runs in one whose driver Petrel cannot follow. */
import { guard } from './fences.ts'
import { nearFrames } from './frames.ts'
import { type Arguments, intercept } from './native.ts'
import { betterSqlite, type Native, nodeSqlite } from './sqlite/drivers.ts'
import { watchDriver } from './sqlite/watch.ts'
import { state } from './state.ts'

/** Addons that reach a database or a broker without Node's sockets. */
const NATIVE_CLIENT =
  /sqlite|sqlcipher|libsql|turso|query_engine|libpq|rdkafka|kafka-javascript|duckdb|oracledb|odbc|lmdb|leveldown|classic-level|rocksdb|zeromq|couchbase|temporalio|valkey-glide/i
const WEBASSEMBLY_DATABASE = /sqlite|sql\.js|libsql|pglite|duckdb/i
const PACKAGE_NAME = /^.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/
/** Every statement begins with one of these. */
const SQLITE_METHODS = ['exec', 'prepare', 'createTagStore', 'applyChangeset']

type NativeClass = (new (...parameters: Arguments) => Native) & { readonly prototype: object }

/** `followsSqlite`: node:sqlite and better-sqlite3 report their statements to the hub, instead of being only noticed. */
export function watchEmbeddedDatabases({ followsSqlite } = { followsSqlite: false }): void {
  intercept(process, 'dlopen', (proceed, [module, given]) => {
    const path = String(given)
    if (followsSqlite && packageOf(path) === 'better-sqlite3') {
      proceed()
      return watchBetterSqlite(module.exports)
    }
    const client = NATIVE_CLIENT.exec(path.split('node_modules').at(-1)!)?.[0]
    if (client !== undefined) noteUse(packageOf(path) ?? client)
    return proceed()
  })
  watchWebAssembly(globalThis)
  watchNodeSqlite(followsSqlite)
}

/** Each sandbox has its own. */
export function watchWebAssembly(realm: object): void {
  const { WebAssembly: webAssembly } = realm as { WebAssembly?: { Instance: new () => object } }
  if (webAssembly === undefined) return
  const noting = <Result>(proceed: () => Result): Result => {
    const caller = packageOf(nearFrames()[0]?.file ?? '')
    if (caller !== undefined && WEBASSEMBLY_DATABASE.test(caller)) noteUse(caller)
    return proceed()
  }
  for (const name of ['instantiate', 'instantiateStreaming']) intercept(webAssembly, name, noting)
  webAssembly.Instance = new Proxy(webAssembly.Instance, {
    construct: (...parameters) => noting(() => Reflect.construct(...parameters) as object),
  })
}

/** The module is loaded now, since a trial may be the first to use it. */
function watchNodeSqlite(isFollowed: boolean): void {
  const sqlite = process.getBuiltinModule('node:sqlite') as unknown as Record<string, NativeClass>
  const connection = sqlite['DatabaseSync']!
  if (isFollowed) {
    const watched = watchDriver(nodeSqlite(connection), { connection, statement: sqlite['StatementSync']! }, noteUse)
    // The class is also exported as `Database`.
    for (const name of Object.keys(sqlite)) if (sqlite[name] === connection) sqlite[name] = watched
    return
  }
  for (const name of SQLITE_METHODS)
    intercept(connection.prototype, name, (proceed) => {
      noteUse('node:sqlite')
      return proceed()
    })
}

function watchBetterSqlite(addon: Partial<Record<'Database' | 'Statement', NativeClass>>): void {
  const { Database: connection, Statement: statement } = addon
  if (connection === undefined || statement === undefined) return noteUse('an unknown version of better-sqlite3')
  let errorClass: new (...texts: string[]) => Error = Error
  // Version 13 has renamed the function.
  for (const name of ['setErrorConstructor', 'initialize'])
    intercept(addon, name, (proceed, [given]) => {
      errorClass = given
      return proceed()
    })
  addon.Database = watchDriver(
    betterSqlite(connection, () => errorClass),
    { connection, statement },
    noteUse,
  )
}

function packageOf(path: string): string | undefined {
  return PACKAGE_NAME.exec(path.replaceAll('\\', '/'))?.[1]
}

/** Throws in a trial. */
function noteUse(subject: string): void {
  const obstacle = { kind: 'embedded database', subject } as const
  state.obstacle ??= obstacle
  guard(obstacle)
}
