/** Runs a statement where it belongs, and reports it. It cannot wait for the hub, so the agent applies a trial's aim. */
import { OTHER_DATABASE } from '../../../stores/contract/obstacle.ts'
import { sqlSteps } from '../../../stores/databases/sql/step-keys.ts'
import type { StepRequest } from '../../../sim/protocols/steps.ts'
import { SqliteText } from '../../../stores/databases/sqlite/text.ts'
import { type Aim, type ExecutedStatement, stepIdOf, toBase64 } from '../protocol.ts'
import { isConnected, send } from '../channel.ts'
import { guard } from '../fences.ts'
import { tracedFrames } from '../frames.ts'
import { idOf, isInTrial, origins, state } from '../state.ts'
import type { Connection } from './databases.ts'
import { FAULTS, type Native } from './drivers.ts'
import { holdAtNextWait, isHeld, prepareHolds } from './holds.ts'

/** Runs the statement on this twin, or on the application's own connection. */
type Execute = (twin: Native | undefined) => unknown

const readers = new WeakMap<Connection, (sql: string) => StepRequest>()
let aim: Aim | undefined
/** The occurrences of the aim's step that are still to pass. */
let countdown = 0
/** As with servers, a fault that aims at the start of a transaction hits its first statement. */
let spared: Connection | undefined

/** The hub numbers connections like sockets, whose own numbers are positive. */
export function socketOf({ id }: Connection): number {
  return -id
}

export function aimAt(next: Aim | undefined): void {
  aim = next
  countdown = next?.occurrence ?? 0
  spared = undefined
  if (next?.action === 'hold') prepareHolds()
}

export function runStatement(connection: Connection, sql: string, method: string, execute: Execute): unknown {
  if (!isConnected()) return execute(undefined)
  const { driver, database } = connection
  const origin = origins.getStore()
  const twin = twinFor(connection)
  const step = stepOf(connection, sql)
  const isFirstWrite =
    twin === undefined && database.requestsAtLastRead < state.begunRequests && new SqliteText(sql).mayWrite
  if (isFirstWrite) database.requestsAtLastRead = state.begunRequests
  const before = isFirstWrite ? database.read(false) : undefined
  const action = step.effect === 'routine' ? undefined : actionAt(connection, step)
  if (isHeld(origin))
    send({ type: 'obstacle', obstacle: { kind: 'callback', subject: step.key }, origin: idOf(origin) })

  let outcome: Pick<ExecutedStatement, 'error' | 'rows' | 'changedRows'> = {}
  try {
    if (action === 'fail') throw driver.errorFor(step.effect === 'write' ? FAULTS.full : FAULTS.busy)
    const result = execute(twin)
    outcome = outcomeOf(method, result)
    return result
  } catch (error) {
    outcome = { error: { message: String((error as Error).message), code: driver.codeOf(error) } }
    throw error
  } finally {
    const used = twin ?? connection.original
    const isInTransaction = driver.isOpen(used) && driver.isInTransaction(used)
    if (twin !== undefined) connection.mirrorTransaction()
    if (!isInTransaction) readers.delete(connection)
    if (action === 'hold') holdAtNextWait(origin)
    const statement: ExecutedStatement = { ...outcome, sql, step, before, isInTransaction, isHit: action !== undefined }
    const [socket, bytes] = [socketOf(connection), toBase64(JSON.stringify(statement))]
    send({ type: 'executed', database: database.id, socket, bytes, origin: idOf(origin), frames: tracedFrames() })
  }
}

/** Undefined for the tests' own statements. Throws for a statement of a trial that has no copy to run on. */
function twinFor(connection: Connection): Native | undefined {
  const { copy } = connection.database
  const isUsable = connection.driver.isOpen(connection.original)
  if (state.isChecking && copy !== undefined && isUsable) return connection.twinAt(copy.path)
  if (isInTrial() && isUsable) guard(state.isChecking ? OTHER_DATABASE : { kind: 'late write', subject: 'SQLite' })
  return undefined
}

function stepOf(connection: Connection, sql: string): StepRequest {
  if (new SqliteText(sql).isPragma) return { label: 'PRAGMA', key: 'PRAGMA', effect: 'routine', tables: [] }
  if (!readers.has(connection)) readers.set(connection, sqlSteps())
  return readers.get(connection)!(sql)
}

function actionAt(connection: Connection, step: StepRequest): Aim['action'] | undefined {
  const service = aim?.services[connection.database.id]
  if (aim === undefined || service === undefined) return undefined
  const { action, step: target } = aim
  const isTarget = [
    stepIdOf('request', service, step.key),
    stepIdOf('response', service, step.key),
    undefined,
  ].includes(target)
  if (spared !== connection && (!isTarget || countdown-- !== 0)) return undefined
  spared = action === 'fail' && step.form === 'begin' ? connection : undefined
  if (spared !== undefined) return undefined
  aim = undefined
  return action
}

function outcomeOf(method: string, result: unknown): Pick<ExecutedStatement, 'rows' | 'changedRows'> {
  if (method === 'run') return { changedRows: Number((result as { changes: number | bigint }).changes) }
  if (method === 'get') return { rows: result === undefined ? 0 : 1 }
  return method === 'all' ? { rows: (result as unknown[]).length } : {}
}
