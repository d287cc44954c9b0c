/** What differs between the synchronous SQLite drivers. */
import type { Arguments } from '../native.ts'

/** A connection or a statement of a driver's native code. */
export type Native = Record<string, (...parameters: Arguments) => unknown>

/** The errors that SQLite can give any statement: a lock of another process, and a full disk. */
export const FAULTS = {
  busy: { code: 'SQLITE_BUSY', number: 5, message: 'database is locked' },
  full: { code: 'SQLITE_FULL', number: 13, message: 'database or disk is full' },
} as const

export interface Driver {
  readonly name: string
  /** The methods of a connection and of a statement whose calls must be repeated on the copy. */
  readonly connectionSettings: readonly string[]
  readonly statementSettings: readonly string[]
  /** The methods that reach the data in other ways than by a statement. */
  readonly unsupportedMethods: readonly string[]
  /** Opens another database with the same options. */
  open(parameters: Arguments, path: string): Native
  /** Opens a connection for Petrel's own statements. */
  openOwn(path: string): Native
  prepare(connection: Native, sql: string): Native
  isOpen(connection: Native): boolean
  isInTransaction(connection: Native): boolean
  errorFor(fault: (typeof FAULTS)[keyof typeof FAULTS]): Error
  /** The name of an error's extended result code, if Petrel has a use for it. */
  codeOf(error: unknown): string | undefined
}

export const IN_MEMORY = ':memory:'
/** SQLITE_CONSTRAINT_PRIMARYKEY and SQLITE_CONSTRAINT_UNIQUE. */
const DUPLICATE_NUMBERS = new Set([1555, 2067])
const DUPLICATE = 'SQLITE_CONSTRAINT_UNIQUE'

type Constructor = new (...parameters: Arguments) => Native

export function nodeSqlite(DatabaseSync: Constructor): Driver {
  return {
    name: 'node:sqlite',
    connectionSettings: ['function', 'aggregate', 'enableLoadExtension', 'loadExtension', 'enableDefensive'],
    statementSettings: [
      'setAllowBareNamedParameters',
      'setAllowUnknownNamedParameters',
      'setReadBigInts',
      'setReturnArrays',
    ],
    unsupportedMethods: ['createTagStore', 'createSession', 'applyChangeset', 'deserialize', 'setAuthorizer'],
    open: ([, options], path) => new DatabaseSync(path, { ...options, open: true }),
    openOwn: (path) => new DatabaseSync(path),
    prepare: (connection, sql) => connection['prepare']!(sql) as Native,
    isOpen: (connection) => Boolean(connection['isOpen']),
    isInTransaction: (connection) => Boolean(connection['isTransaction']),
    errorFor: ({ number, message }) =>
      Object.assign(new Error(message), { code: 'ERR_SQLITE_ERROR', errcode: number, errstr: message }),
    codeOf: (error) => (DUPLICATE_NUMBERS.has(Object(error).errcode) ? DUPLICATE : undefined),
  }
}

/** For the class in its addon, whose parameters begin with the path, the path as given, and whether it has no file. */
export function betterSqlite(Database: Constructor, errorClass: () => new (...texts: string[]) => Error): Driver {
  // The rest: read-only, must exist, timeout, logger, serialized contents, and two file descriptors.
  const ownOptions = [false, false, 0, null, null, null, null]
  return {
    name: 'better-sqlite3',
    connectionSettings: ['function', 'aggregate', 'table', 'loadExtension', 'defaultSafeIntegers', 'unsafeMode'],
    statementSettings: ['bind', 'pluck', 'expand', 'raw', 'safeIntegers'],
    unsupportedMethods: ['backup', 'serialize'],
    open: ([, , , isReadOnly, , timeoutMs], path) =>
      new Database(path, path, path === IN_MEMORY, isReadOnly, false, timeoutMs, null, null, null, null),
    openOwn: (path) => new Database(path, path, false, ...ownOptions),
    prepare: (connection, sql) => connection['prepare']!(sql, {}, false, false) as Native,
    isOpen: (connection) => Boolean(connection['open']),
    isInTransaction: (connection) => Boolean(connection['inTransaction']),
    errorFor: ({ code, message }) => new (errorClass())(message, code),
    codeOf: (error) => (Object(error).code === 'SQLITE_CONSTRAINT_PRIMARYKEY' ? DUPLICATE : Object(error).code),
  }
}
