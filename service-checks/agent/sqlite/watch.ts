/** Takes over the connections and statements of a synchronous SQLite driver. */
import { resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { send } from '../channel.ts'
import { type Arguments, intercept } from '../native.ts'
import { asOwnWork, Connection, isOwnWork, type Setting } from './databases.ts'
import { type Driver, IN_MEMORY, type Native } from './drivers.ts'
import { runStatement, socketOf } from './statements.ts'

/** Is told of a use that Petrel cannot follow. It throws in a trial. */
export type GiveUp = (subject: string) => void

interface Prepared {
  readonly connection: Connection
  readonly parameters: Arguments
  readonly settings: Setting[]
  /** By the twin of the connection. */
  readonly twins: WeakMap<Native, Native>
}

const RUNNING_METHODS = ['run', 'get', 'all', 'iterate']
/** These statements name another file, which has no copy. */
const OTHER_FILE = /(?:^|;)\s*(?:attach\b|vacuum\b[^;]*\binto\b)/i

const connectionsByOriginal = new WeakMap<object, Connection>()
const preparedByOriginal = new WeakMap<object, Prepared>()

/** Returns the class that takes the place of the driver's. */
export function watchDriver<Class extends { readonly prototype: object }>(
  driver: Driver,
  classes: { readonly connection: Class; readonly statement: { readonly prototype: object } },
  giveUp: GiveUp,
): Class {
  watchConnections(driver, classes.connection.prototype, giveUp)
  watchStatements(driver, classes.statement.prototype, giveUp)
  return new Proxy(classes.connection, {
    construct: (target, parameters, newTarget) => {
      const original = Reflect.construct(target as never, parameters, newTarget) as Native
      const name = parameters[0] instanceof URL ? fileURLToPath(parameters[0]) : String(parameters[0])
      // The options of a URI can make any name that of a shared database in memory.
      if (/^(?:file|fd):/.test(name)) giveUp(`${driver.name} with a URI or a file descriptor`)
      else {
        const path = name === '' || name === IN_MEMORY ? undefined : resolve(name)
        connectionsByOriginal.set(original, new Connection(driver, original, parameters, path))
      }
      return original
    },
  })
}

function watchConnections(driver: Driver, prototype: object, giveUp: GiveUp): void {
  type Around = (connection: Connection, parameters: Arguments, proceed: () => unknown) => unknown
  const watch = (method: string, around: Around): void =>
    void intercept(prototype, method, (proceed, parameters, self) => {
      const connection = isOwnWork() ? undefined : connectionsByOriginal.get(self)
      return connection === undefined ? proceed() : around(connection, parameters, proceed)
    })

  watch('exec', (connection, [sql], proceed) => {
    if (typeof sql !== 'string') return proceed()
    if (OTHER_FILE.test(sql)) giveUp('a second SQLite file in one connection')
    return runStatement(connection, sql, 'exec', (twin) => (twin === undefined ? proceed() : twin['exec']!(sql)))
  })
  watch('prepare', (connection, parameters, proceed) => {
    const statement = proceed() as Native
    preparedByOriginal.set(statement, { connection, parameters, settings: [], twins: new WeakMap() })
    return statement
  })
  watch('close', (connection, _parameters, proceed) => {
    const result = proceed()
    connection.closed()
    send({ type: 'close', socket: socketOf(connection) })
    return result
  })
  watch('open', (_connection, _parameters, proceed) => {
    giveUp(`${driver.name} with open()`)
    return proceed()
  })
  for (const method of driver.connectionSettings)
    watch(method, (connection, parameters, proceed) => {
      const result = proceed()
      connection.settings.push([method, parameters])
      connection.twin?.[method]!(...parameters)
      return result
    })
  for (const method of driver.unsupportedMethods)
    watch(method, (_connection, _parameters, proceed) => {
      giveUp(`${method}() of ${driver.name}`)
      return proceed()
    })
}

function watchStatements(driver: Driver, prototype: object, giveUp: GiveUp): void {
  for (const method of RUNNING_METHODS)
    intercept(prototype, method, (proceed, parameters, self) => {
      const prepared = preparedByOriginal.get(self)
      if (prepared === undefined) return proceed()
      const sql = String(prepared.parameters[0])
      if (OTHER_FILE.test(sql)) giveUp('a second SQLite file in one connection')
      return runStatement(prepared.connection, sql, method, (twin) =>
        twin === undefined ? proceed() : twinOf(prepared, twin)[method]!(...parameters),
      )
    })
  for (const method of driver.statementSettings)
    intercept(prototype, method, (proceed, parameters, self) => {
      const result = proceed()
      const prepared = preparedByOriginal.get(self)
      if (prepared === undefined) return result
      // ORMs repeat such a call before each use of a cached statement, and only the last of each kind matters.
      const earlier = prepared.settings.findIndex(([name]) => name === method)
      if (earlier >= 0) prepared.settings.splice(earlier, 1)
      prepared.settings.push([method, parameters])
      const { twin } = prepared.connection
      if (twin !== undefined) prepared.twins.get(twin)?.[method]!(...parameters)
      return result
    })
}

function twinOf({ parameters, settings, twins }: Prepared, connection: Native): Native {
  if (!twins.has(connection)) {
    const twin = asOwnWork(() => connection['prepare']!(...parameters)) as Native
    for (const [method, given] of settings) twin[method]!(...given)
    twins.set(connection, twin)
  }
  return twins.get(connection)!
}
