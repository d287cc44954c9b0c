/** The SQLite databases that a process has opened, and their copies. */
import { existsSync, mkdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Obstacle, Obstructed } from '../../../stores/contract/obstacle.ts'
import { newCopyName } from '../../../stores/databases/relaying/copy-names.ts'
import { dumpOf } from '../../../stores/databases/sqlite/dump.ts'
import { removeAbandonedFolders } from '../abandoned-folders.ts'
import type { SqliteReading } from '../protocol.ts'
import type { Arguments } from '../native.ts'
import { origins, state } from '../state.ts'
import { type Driver, IN_MEMORY, type Native } from './drivers.ts'

/** A call that has changed the settings of a connection or a statement. */
export type Setting = readonly [method: string, parameters: Arguments]

/** The flags of a connection that change what its statements do. */
const FLAGS = ['foreign_keys', 'recursive_triggers', 'ignore_check_constraints', 'busy_timeout']

const databases = new Map<number, Database>()
const databasesByPath = new Map<string, Database>()
const connections = new Map<number, Connection>()
let lastId = 0
let hasRemovedOldCopies = false
/** While it is positive, the methods of the drivers are not watched. */
let ownWorkDepth = 0

export function isOwnWork(): boolean {
  return ownWorkDepth > 0
}

/** For Petrel's own statements and files. They belong to no request. */
export function asOwnWork<Result>(work: () => Result): Result {
  ownWorkDepth++
  try {
    return origins.run(undefined, work)
  } finally {
    ownWorkDepth--
  }
}

function select(driver: Driver, connection: Native, sql: string): string[] {
  const rows = driver.prepare(connection, sql)['all']!() as object[]
  return rows.map((row) => String(Object.values(row)[0]))
}

function copyFlags(driver: Driver, from: Native, to: Native): void {
  for (const flag of FLAGS) to['exec']!(`PRAGMA ${flag} = ${select(driver, from, `PRAGMA ${flag}`)[0]}`)
  // This flag cannot be read.
  to['exec']!(`PRAGMA case_sensitive_like = ${select(driver, from, "SELECT 'a' NOT LIKE 'A'")[0]}`)
}

/** A connection of the application. During a check, its statements run on a twin that is connected to the copy. */
export class Connection {
  readonly id = ++lastId
  readonly driver: Driver
  readonly database: Database
  readonly original: Native
  readonly settings: Setting[] = []
  private readonly parameters: Arguments
  private openTwin: Native | undefined
  /**
   * True if the connection was opened during a check, as a pool may do. Only then are the flags of its twin copied to
   * the original.
   */
  private isSetUpOnTwin = state.isChecking

  /** `path` is undefined for a database in memory. */
  constructor(driver: Driver, original: Native, parameters: Arguments, path: string | undefined) {
    this.driver = driver
    this.original = original
    this.parameters = parameters
    this.database = (path === undefined ? undefined : databasesByPath.get(path)) ?? new Database(driver, path)
    this.database.connections.add(this)
    connections.set(this.id, this)
  }

  get twin(): Native | undefined {
    return this.openTwin
  }

  twinAt(path: string): Native {
    return (this.openTwin ??= asOwnWork(() => {
      const twin = this.driver.open(this.parameters, path)
      twin['exec']!('PRAGMA synchronous = OFF')
      copyFlags(this.driver, this.original, twin)
      for (const [method, parameters] of this.settings) twin[method]!(...parameters)
      return twin
    }))
  }

  /** The application asks the original whether a transaction is open. One without statements takes no lock. */
  mirrorTransaction(): void {
    const { driver, original, openTwin } = this
    const isOpen = openTwin !== undefined && driver.isInTransaction(openTwin)
    if (driver.isOpen(original) && driver.isInTransaction(original) !== isOpen)
      asOwnWork(() => original['exec']!(isOpen ? 'BEGIN' : 'ROLLBACK'))
  }

  rollBackTwin(): void {
    const { openTwin } = this
    if (openTwin === undefined || !this.driver.isInTransaction(openTwin)) return
    asOwnWork(() => openTwin['exec']!('ROLLBACK'))
    this.mirrorTransaction()
  }

  closeTwin(): void {
    const { driver, original, openTwin } = this
    if (openTwin === undefined) return
    this.rollBackTwin()
    this.openTwin = undefined
    asOwnWork(() => {
      if (this.isSetUpOnTwin && driver.isOpen(original) && !driver.isInTransaction(original))
        copyFlags(driver, openTwin, original)
      this.isSetUpOnTwin = false
      openTwin['close']!()
    })
  }

  closed(): void {
    this.closeTwin()
    this.database.connections.delete(this)
    connections.delete(this.id)
  }
}

interface Copy {
  readonly path: string
  /** For Petrel's own statements. A database in memory has only one connection, so this is then the twin. */
  readonly connection: Native
  readonly folder?: string
}

export class Database {
  readonly id = ++lastId
  readonly connections = new Set<Connection>()
  copy: Copy | undefined
  /** How many requests of the tests had begun when it was last read before a write. */
  requestsAtLastRead = 0
  private readonly driver: Driver
  private readonly path: string | undefined

  constructor(driver: Driver, path: string | undefined) {
    this.driver = driver
    this.path = path
    databases.set(this.id, this)
    if (path !== undefined) databasesByPath.set(path, this)
  }

  read(isCopy: boolean): SqliteReading {
    const readThrough = (connection: Native): SqliteReading => ({
      dump: dumpOf((sql) => select(this.driver, connection, sql)),
    })
    return catching(() => (isCopy ? readThrough(this.copy!.connection) : this.withOriginal(readThrough)))
  }

  writeCopy(script: string): Obstacle | undefined {
    const written = catching(() => {
      const { connection } = (this.copy ??= this.createCopy())
      const [hasForeignKeys] = select(this.driver, connection, 'PRAGMA foreign_keys')
      connection['exec']!(
        `PRAGMA foreign_keys = OFF; BEGIN; ${script}\n; COMMIT; PRAGMA foreign_keys = ${hasForeignKeys}`,
      )
    })
    return written?.obstacle
  }

  dropCopy(): void {
    const { copy } = this
    this.copy = undefined
    for (const connection of this.connections) connection.closeTwin()
    if (copy?.folder === undefined) return
    asOwnWork(() => {
      copy.connection['close']!()
      rmSync(copy.folder!, { recursive: true, force: true })
    })
  }

  /** Prefers a connection outside a transaction, which sees only what is committed. */
  private withOriginal<Result>(work: (connection: Native) => Result): Result {
    const { driver, path } = this
    const open = Array.from(this.connections, ({ original }) => original).filter(driver.isOpen)
    const existing = open.find((one) => !driver.isInTransaction(one)) ?? open[0]
    if (existing !== undefined) return work(existing)
    if (path === undefined || !existsSync(path)) throw new Obstructed('database error', 'the SQLite database is gone')
    const own = driver.openOwn(path)
    try {
      return work(own)
    } finally {
      own['close']!()
    }
  }

  private createCopy(): Copy {
    const { driver } = this
    const [journalMode] = this.withOriginal((original) => select(driver, original, 'PRAGMA journal_mode'))
    const [only] = this.connections
    if (this.path === undefined) return { path: IN_MEMORY, connection: only!.twinAt(IN_MEMORY) }
    removeCopiesOfKilledRuns()
    const folder = join(tmpdir(), newCopyName())
    mkdirSync(folder, { mode: 0o700 })
    const path = join(folder, 'copy.db')
    const connection = driver.openOwn(path)
    connection['exec']!(`PRAGMA synchronous = OFF; PRAGMA journal_mode = ${journalMode}`)
    // Indexes and checks may need the application's functions.
    for (const [method, parameters] of only?.settings ?? []) connection[method]!(...parameters)
    return { path, connection, folder }
  }
}

function catching<Result>(work: () => Result): Result | { readonly obstacle: Obstacle } {
  try {
    return asOwnWork(work)
  } catch (error) {
    const subject = (error as Error).message
    return { obstacle: error instanceof Obstructed ? error.obstacle : { kind: 'database error', subject } }
  }
}

function removeCopiesOfKilledRuns(): void {
  if (hasRemovedOldCopies) return
  hasRemovedOldCopies = true
  process.on('exit', dropCopies)
  removeAbandonedFolders(tmpdir())
}

export function databaseOf(id: number): Database {
  return databases.get(id)!
}

/** Returns whether the connection is still in a transaction, which is then one of the tests. */
export function leaveCopy(id: number): boolean {
  const connection = connections.get(id)
  connection?.rollBackTwin()
  return connection !== undefined && connection.driver.isInTransaction(connection.original)
}

export function dropCopies(): void {
  for (const database of databases.values()) if (database.copy !== undefined) database.dropCopy()
}
