import type { Time } from '../../engine/supervisor.ts'
import { reportOf } from '../reports.ts'
import { type Batch, BatchReader } from './batches.ts'
import { type ClientSocket, integers, type Steps } from './client-socket.ts'
import { isDeadlocked } from './lock-waits.ts'
import type { Login } from './login.ts'
import {
  errorMessage,
  HEAD_BYTES,
  namedQueries,
  noticeFields,
  simpleQuery,
  SYNC,
  textRows,
  typeOf,
} from './messages.ts'
import type { Query } from './queries.ts'
import { normalized } from './replies.ts'
import { type Progress, Runner } from './runner.ts'
import type { ScratchDatabase } from './scratch-database.ts'
import type { ScratchServer } from './scratch-server.ts'
import { NOTICES } from './substitutes.ts'
import { durationMs, keepAliveOf, TIMEOUT_NAMES, type TimeoutName, type Timeouts } from './timeouts.ts'

/** What a session needs from its engine. */
export interface Surroundings {
  readonly server: ScratchServer
  readonly progress: Progress
  readonly time: Time
  /** How long a service's commit takes, so that two writes can overlap. */
  readonly commitUs: number
  readonly sessions: readonly ClientSession[]
  /** The wall clock for a statement. No two statements of services get the same reading. */
  readClockUs(isObserver: boolean): number
  /** The statements that give one of Petrel's own queries the facts that only the engine knows. */
  statusFor(query: Query): Promise<readonly string[]>
  followSchema(database: ScratchDatabase): Promise<void>
}

export interface Timer {
  readonly dueUs: number
  readonly fire: () => unknown
}

const canceled = (code: string, cause: string): Buffer =>
  errorMessage('ERROR', code, `canceling statement due to ${cause}`)
const terminated = (code: string, cause: string): Buffer =>
  errorMessage('FATAL', code, `terminating connection due to ${cause}`)
export const SHUTDOWN = terminated('57P01', 'administrator command')
const READ_TIMEOUTS = namedQueries(TIMEOUT_NAMES.map((name) => `SHOW _petrel.${name}`))

/** One client after its login: its transactions, on virtual time. */
export class ClientSession {
  readonly login: Login
  readonly runner: Runner
  /** When its present request arrived, or its last one was answered. */
  sinceUs = 0
  isIdle = true
  /** Whether its open transaction has written or locked something. */
  hasWritten = false
  /** How long a fault delays its next statement. */
  stallUs = 0
  /** Set to have the engine end the session with this error. */
  fatalError: Buffer | undefined
  private readonly socket: ClientSocket
  private readonly engine: Surroundings
  private readonly batches: BatchReader
  private readonly firstStatements: string[]
  private timeouts: Timeouts
  private transactionStart: Time
  private pausesUntilUs: number | undefined
  private mayHaveChangedSchema = false
  private setsTimeouts = false
  private listens = false
  private isReusable: boolean

  /** `seed` is between -1 and 1. */
  constructor(socket: ClientSocket, login: Login, engine: Surroundings, seed: number) {
    this.socket = socket
    this.login = login
    this.engine = engine
    this.runner = new Runner(socket, login, engine.progress, () => engine.time.monotonicUs)
    this.batches = new BatchReader(socket, engine.server.queryOf)
    this.firstStatements = [`SET seed = ${seed}`]
    this.timeouts = login.timeouts
    this.transactionStart = engine.time
    this.isReusable = !('role' in login.settings)
    if (!socket.isObserver) socket.emit('keep-alive', integers(keepAliveOf(this.timeouts)))
  }

  get isInTransaction(): boolean {
    return this.login.backend.status !== 'idle' || this.runner.isMidBatch
  }

  private get delaysAutocommit(): boolean {
    return this.engine.commitUs > 0 && !this.socket.isObserver && this.login.backend.status === 'idle'
  }

  async *serve(): Steps {
    this.socket.flush()
    for (;;) {
      this.isIdle = true
      this.sinceUs = this.engine.time.monotonicUs
      const batch = yield* this.batches.next(this.delaysAutocommit)
      this.isIdle = false
      this.sinceUs = this.engine.time.monotonicUs
      yield* this.answer(batch)
    }
  }

  timers(): readonly Timer[] {
    const { runner, pausesUntilUs, sinceUs } = this
    const { wait, sleepsUntilUs } = runner
    const timers: Timer[] = []
    const after = (name: TimeoutName, startUs: number, fire: Timer['fire']): void => {
      const delayMs = this.timeouts[name] === '0' ? 0 : durationMs(this.timeouts[name])
      if (delayMs > 0) timers.push({ dueUs: startUs + delayMs * 1000, fire })
    }
    const ending = (code: string, cause: string) => () => (this.fatalError = terminated(code, cause))
    if (pausesUntilUs !== undefined) timers.push({ dueUs: pausesUntilUs, fire: () => (this.pausesUntilUs = undefined) })
    if (sleepsUntilUs !== undefined) timers.push({ dueUs: sleepsUntilUs, fire: () => runner.wake() })
    if (this.isCancellable) after('statement_timeout', sinceUs, () => this.cancel('statement timeout'))
    if (wait !== undefined) after('lock_timeout', wait.sinceUs, () => runner.fail(canceled('55P03', 'lock timeout')))
    // As in PostgreSQL, each waiter looks once, and the first that finds itself in a cycle is the victim.
    if (wait?.hasLookedForDeadlock === false)
      after('deadlock_timeout', wait.sinceUs, async () => {
        wait.hasLookedForDeadlock = true
        if (isDeadlocked(runner)) await runner.fail(errorMessage('ERROR', '40P01', 'deadlock detected'))
      })
    if (this.isInTransaction || runner.backend.isBusy)
      after('transaction_timeout', this.transactionStart.monotonicUs, ending('25P04', 'transaction timeout'))
    if (!this.isIdle || runner.isMidBatch) return timers
    if (this.isInTransaction)
      after('idle_in_transaction_session_timeout', sinceUs, ending('25P03', 'idle-in-transaction timeout'))
    else after('idle_session_timeout', sinceUs, ending('57P05', 'idle-session timeout'))
    return timers
  }

  async cancel(cause = 'user request'): Promise<void> {
    if (!this.isCancellable) return
    this.pausesUntilUs = undefined
    await this.runner.fail(canceled('57014', cause))
  }

  /** A backend sends its pending notifications before it answers a Sync. */
  async collectNotifications(): Promise<void> {
    if (!this.listens || !this.isIdle || this.isInTransaction) return
    for (const reply of await this.login.backend.ask([SYNC]))
      if (typeOf(reply) === 'A') this.runner.notifications.push(reply)
    this.deliverNotifications()
    this.socket.flush()
  }

  /** Its backend must not be busy. */
  async release(): Promise<void> {
    const { backend, database, settings } = this.login
    this.runner.finished++
    this.runner.wait = undefined
    this.engine.progress.requests++
    await (this.isReusable && !backend.isClosed && !this.runner.isMidBatch
      ? database.release(backend, settings)
      : backend.end())
  }

  private get isCancellable(): boolean {
    const { backend, wait, failure } = this.runner
    const isStalled = this.stallUs > 0 && this.pausesUntilUs !== undefined
    return failure === undefined && (backend.isBusy || wait !== undefined || isStalled)
  }

  private async *answer(batch: Batch): Steps {
    const { socket } = this
    const { queries, ending } = batch
    if (queries.length > 0 && this.stallUs > 0) {
      yield* this.pause(this.stallUs)
      this.stallUs = 0
    }
    const isImplicitCommit = ending === 'sync' && this.login.backend.status === 'idle'
    if (isImplicitCommit || queries[0]?.commits === true) yield* this.pauseBeforeCommit()
    for (const query of queries) await this.prepareFor(query)
    const replies = yield* this.execute(batch)
    const hasFailed = replies.some((reply) => typeOf(reply) === 'E')
    const expectsReady = ending === 'query' || ending === 'sync'
    this.batches.isSkipping = hasFailed && !expectsReady
    this.deliverNotifications()
    if (expectsReady) socket.output.push(replies.at(-1)!)
    if (!this.isInTransaction) await this.endTransaction()
    // The server knows what a rollback, RESET or set_config() has done to the timeouts.
    if (this.setsTimeouts && !this.runner.isMidBatch && this.login.backend.status !== 'failed') {
      const values = textRows(yield* this.runner.run([], READ_TIMEOUTS)).flat()
      this.setTimeouts(Object.fromEntries(TIMEOUT_NAMES.map((name, at) => [name, values[at]])))
    }
    if (ending !== 'execute' || hasFailed) socket.flush()
  }

  /** Forwards all replies but ReadyForQuery. Returns those of the last exchange with the server. */
  private async *execute(batch: Batch): Steps<readonly Buffer[]> {
    const { runner, engine, socket } = this
    const { messages, queries, ending } = batch
    const acceptsOwn = !runner.isMidBatch && runner.backend.status !== 'failed'
    const own = acceptsOwn ? await this.ownStatements(queries) : []
    const isWrapped = acceptsOwn && ending === 'query' && this.delaysAutocommit && queries[0]?.canDelayCommit === true
    // Drivers describe a statement before they bind it. After a Sync, its execution can get a time, and be withdrawn.
    const onlyDescribes = acceptsOwn && ending === 'flush' && queries.length === 0
    // Inside a transaction, withdrawing takes a savepoint, which is worth its cost only if there is a waiter already.
    const mayNeedWithdrawal = !this.isInTransaction || engine.sessions.some((other) => other.runner.wait !== undefined)
    const canWithdraw =
      acceptsOwn && mayNeedWithdrawal && queries.length > 0 && queries.every(({ isRepeatable }) => isRepeatable)
    let replies = yield* runner.run(
      isWrapped ? [...own, 'BEGIN'] : own,
      onlyDescribes ? [...messages, SYNC] : messages,
      canWithdraw,
    )
    await this.forward(replies, queries.at(-1))
    while (typeOf(replies.at(-1)) === 'G') {
      socket.flush()
      replies = yield* runner.run([], yield* this.batches.copyData(batch))
      await this.forward(replies, queries.at(-1))
    }
    if (!isWrapped) return replies
    yield* this.pauseBeforeCommit()
    replies = yield* runner.run([], [simpleQuery('COMMIT')])
    // The error of a deferred constraint takes the place of the last CommandComplete.
    if (replies.some((reply) => typeOf(reply) === 'E')) socket.output.pop()
    await this.forward(
      replies.filter((reply) => typeOf(reply) !== 'C'),
      undefined,
    )
    return replies
  }

  private async ownStatements([query]: readonly Query[]): Promise<readonly string[]> {
    const { engine, socket } = this
    const wallUs = engine.readClockUs(socket.isObserver)
    if (!this.isInTransaction) this.transactionStart = { ...engine.time, wallUs }
    const status = socket.isObserver && query !== undefined ? await engine.statusFor(query) : []
    return [
      ...this.firstStatements.splice(0),
      `SET _petrel.time = '${this.transactionStart.wallUs} ${wallUs} ${wallUs}'`,
      // A rollback or RESET ALL undoes these, so every request repeats them.
      `SET _petrel.pid = ${this.login.pid}`,
      ...status,
    ]
  }

  private async prepareFor(query: Query): Promise<void> {
    const { database } = this.login
    const { server } = this.engine
    for (const name of query.targets) database.targetedNames.add(name)
    database.needsNewCopy ||= query.needsNewCopy
    database.canReuseBackends &&= query.definesSetting !== 'in a body'
    this.isReusable &&= query.definesSetting === undefined
    this.listens ||= query.listens
    this.mayHaveChangedSchema ||= query.mayChangeSchema
    this.hasWritten ||= query.mayChangeSchema
    if (query.timeouts !== undefined) this.setTimeouts(query.timeouts)
    const name = query.createsDatabase
    if (name === undefined) return
    if (this.isInTransaction)
      this.runner.failure = errorMessage('ERROR', '25001', 'CREATE DATABASE cannot run inside a transaction block')
    else if (server.databases.has(name))
      this.runner.failure = errorMessage('ERROR', '42P04', `database "${name}" already exists`)
    else await server.createDatabase(name)
  }

  private async forward(replies: readonly Buffer[], query: Query | undefined): Promise<void> {
    const { database } = this.login
    const reports: Buffer[] = []
    for (const reply of replies) {
      const { C: code, M: text = '' } = typeOf(reply) === 'N' ? noticeFields(reply) : ({} as Record<string, string>)
      this.hasWritten ||= code === NOTICES.wrote || (typeOf(reply) === 'D' && query?.locksRows === true)
      if (code === NOTICES.wrote) {
        const relation = Number.parseInt(text)
        for (const [, page, item] of text.matchAll(/\((\d+),(\d+)\)/g))
          reports.push(reportOf('wrote row', database.id, relation, Number(page), Number(item)))
      } else if (code === NOTICES.cancels) await this.sessionWith(Number(text))?.cancel()
      else if (code === NOTICES.terminates) {
        const target = this.sessionWith(Number(text))
        if (target !== undefined) target.fatalError = SHUTDOWN
      } else if (typeOf(reply) !== 'Z')
        this.socket.output.push(normalized(reply, this.engine.server.names, query?.edits ?? []))
    }
    if (reports.length > 0) this.socket.emit('accessed', Buffer.concat(reports))
  }

  /** Takes a simulated or a real process id. */
  private sessionWith(pid: number): ClientSession | undefined {
    return this.engine.sessions.find(({ login }) => login.pid === pid || login.backend.pid === pid)
  }

  private deliverNotifications(): void {
    for (const notification of this.runner.notifications.splice(0)) {
      notification.writeUInt32BE(this.sessionWith(notification.readUInt32BE(HEAD_BYTES))?.login.pid ?? 0, HEAD_BYTES)
      this.socket.output.push(notification)
    }
  }

  private setTimeouts(changes: Partial<Timeouts>): void {
    const before = integers(keepAliveOf(this.timeouts))
    this.timeouts = { ...this.timeouts, ...changes }
    this.setsTimeouts = true
    const after = integers(keepAliveOf(this.timeouts))
    if (!after.equals(before) && !this.socket.isObserver) this.socket.emit('keep-alive', after)
  }

  private async endTransaction(): Promise<void> {
    const { database } = this.login
    if (this.hasWritten) this.socket.emit('accessed', reportOf('committed', database.id))
    this.hasWritten = false
    if (!this.mayHaveChangedSchema) return
    this.mayHaveChangedSchema = false
    for (const each of this.engine.server.databases.values()) await each.readSettings()
    await this.engine.followSchema(database)
  }

  private async *pauseBeforeCommit(): Steps {
    if (this.hasWritten && this.login.backend.status !== 'failed') yield* this.pause(this.engine.commitUs)
  }

  private async *pause(durationUs: number): Steps {
    if (durationUs === 0 || this.socket.isObserver) return
    this.pausesUntilUs = this.engine.time.monotonicUs + durationUs
    yield () => this.pausesUntilUs === undefined
  }
}
