import { createHash } from 'node:crypto'
import { type Remark, remark } from '../../../../checks/remarks.ts'
import type { Request, ServerEvent, Time } from '../../engine/supervisor.ts'
import { type Engine, type EngineResponse, realLimitMs } from '../../external/host.ts'
import { reportOf } from '../reports.ts'
import { ClientSession, SHUTDOWN, type Surroundings, type Timer } from './client-session.ts'
import { ClientSocket, Disconnected, type Steps } from './client-socket.ts'
import { comeToRest, rivalWaiters } from './lock-waits.ts'
import { logIn } from './login.ts'
import type { Query } from './queries.ts'
import { ClockLeaks } from './replies.ts'
import { Progress } from './runner.ts'
import type { ScratchDatabase } from './scratch-database.ts'
import type { ScratchServer } from './scratch-server.ts'
import { needsStatus, settingStatus } from './status.ts'

/** The seed picks one, as in native/supervisor.c. */
const COMMIT_DURATIONS_US = [200, 1000, 3000, 10_000]
/** Above all real process ids. Observers have their own range, so that they change nothing that a service sees. */
const FIRST_PID = 10_000_000
const FIRST_OBSERVER_PID = 9_000_000
const MIN_HELD_US = 1_000_000

/** Each run is still one that the server can make, so its verdict holds. */
const WARNINGS = {
  clock: remark(
    'stated limit',
    "PostgreSQL returned today's real date, so runs may not repeat. Some SQL reads the server's clock, for example through the text 'now' as a value. Use now() there.",
  ),
  waiters: remark(
    'stated limit',
    'Several requests wait for one PostgreSQL lock and cannot be undone, so the server decides their order and runs may not repeat.',
  ),
}

interface Connection {
  readonly socket: ClientSocket
  readonly steps: Steps
  isReady: () => boolean
  session?: ClientSession
}

/** Runs each connection as a coroutine. One continues only while every backend is idle, sleeps, or waits for a lock. */
export class PostgresEngine implements Engine, Surroundings {
  readonly server: ScratchServer
  readonly progress = new Progress()
  time: Time = { wallUs: 0, monotonicUs: 0 }
  commitUs = 0
  private connections: Connection[] = []
  private readonly events: ServerEvent[] = []
  private readonly warnings: Remark[] = []
  private readonly leaks = new ClockLeaks()
  private seed = 0
  private logins = 0
  private clockReadings = 0
  private schemaChanges = 0

  constructor(server: ScratchServer) {
    this.server = server
  }

  get sessions(): readonly ClientSession[] {
    return this.connections.flatMap(({ session }) => session ?? [])
  }

  async send(request: Request): Promise<EngineResponse> {
    const { kind, connection: id = 0, value = 0, time = this.time } = request
    const bytes = Buffer.from(request.bytes ?? [])
    if (time.wallUs !== this.time.wallUs) this.clockReadings = 0
    this.time = time
    this.leaks.sent(bytes, time.wallUs)
    const { socket, session } = this.connections.find((one) => one.socket.id === id && !one.socket.isAbandoned) ?? {}
    if (kind === 'open') this.open(id)
    else if (kind === 'write') socket?.input.push(bytes)
    else if (kind === 'close' && socket !== undefined) socket.isAbandoned = true
    else if (kind === 'stall' && session !== undefined) session.stallUs = value
    else if (kind === 'freeze') await this.server.freeze()
    await this.settle(realLimitMs(request))
    const events = this.events.splice(0)
    if (events.some((event) => this.leaks.isIn(event.bytes))) this.warnings.push(WARNINGS.clock)
    return { events, written: bytes.length, wakeUs: this.nextTimer()?.dueUs ?? -1, warnings: this.warnings.splice(0) }
  }

  async reset(seed: number, time: Time): Promise<void> {
    await this.end(this.connections)
    await this.server.reset()
    this.events.length = 0
    this.time = time
    this.seed = seed
    this.commitUs = COMMIT_DURATIONS_US[seed % COMMIT_DURATIONS_US.length]!
    this.logins = 0
    this.clockReadings = 0
    this.schemaChanges = 0
  }

  async restart(_how: unknown, time: Time): Promise<EngineResponse> {
    for (const session of this.sessions) session.fatalError = SHUTDOWN
    await this.end(this.connections)
    return await this.send({ kind: 'tick', time })
  }

  close(): Promise<void> {
    return this.server.remove()
  }

  readClockUs(isObserver: boolean): number {
    return this.time.wallUs + (isObserver ? this.clockReadings : this.clockReadings++)
  }

  async statusFor({ text }: Query): Promise<readonly string[]> {
    if (!needsStatus(text)) return []
    const { sessions, server } = this
    // A function can change the schema, or truncate a table, without any sign in the text of a query.
    for (const database of server.databases.values()) await this.followSchema(database)
    const idle = sessions.filter(({ isIdle, sinceUs }) => isIdle && sinceUs < this.time.monotonicUs - MIN_HELD_US)
    const status = settingStatus({
      version: this.schemaChanges,
      databases: Object.fromEntries(Array.from(server.databases, ([name, { id }]) => [name, String(id)])),
      isWriting: sessions.some(({ hasWritten }) => hasWritten),
      idleInTransaction: idle.filter(({ isInTransaction }) => isInTransaction).length,
      idlePids: idle.filter(({ isInTransaction }) => !isInTransaction).map(({ login }) => login.backend.pid),
    })
    return [status]
  }

  async followSchema(database: ScratchDatabase): Promise<void> {
    if (!(await database.followSchema(this.server.isFrozen))) return
    this.schemaChanges++
    this.reportUnknownWrites(database)
  }

  private reportUnknownWrites({ id }: ScratchDatabase): void {
    this.events.push({ kind: 'accessed', connection: 0, value: 0, bytes: reportOf('overflowed', id) })
  }

  private open(id: number): void {
    const socket = new ClientSocket(id, this.events)
    this.connections.push({ socket, steps: this.serve(socket), isReady: () => true })
  }

  private async *serve(socket: ClientSocket): Steps {
    const pid = socket.isObserver ? FIRST_OBSERVER_PID + socket.id : FIRST_PID + this.logins++
    const cancel = async (target: number): Promise<void> =>
      await this.sessions.find(({ login }) => login.pid === target)?.cancel()
    const login = yield* logIn(socket, this.server, pid, cancel)
    // An observer keeps its process id when it connects again, so the time is part of the seed.
    const digest = createHash('sha256')
      .update(JSON.stringify([this.seed, pid, this.time.monotonicUs, this.server.isFrozen]))
      .digest()
    const session = new ClientSession(socket, login, this, digest.readIntBE(0, 6) / 2 ** 47)
    this.connections.find((one) => one.socket === socket)!.session = session
    yield* session.serve()
  }

  private nextTimer(): Timer | undefined {
    const timers = this.sessions.flatMap((session) => session.timers())
    return timers.filter(({ dueUs }) => Number.isFinite(dueUs)).sort((a, b) => a.dueUs - b.dueUs)[0]
  }

  /** Does everything that can happen at the present virtual time. */
  private async settle(limitMs: number): Promise<void> {
    const { progress } = this
    const requestsAtStart = progress.requests
    for (let requests = requestsAtStart; await this.step(); requests = progress.requests) {
      if (progress.requests === requests) continue
      const runners = this.sessions.map(({ runner }) => runner)
      const endless = await comeToRest(runners, this.server.control, progress, this.time.monotonicUs, limitMs)
      if (endless === undefined) continue
      endless.socket.emit('endless')
      return await this.end(this.connections)
    }
    if (progress.requests !== requestsAtStart) for (const session of this.sessions) await session.collectNotifications()
  }

  /** Returns false if there is nothing to do. */
  private async step(): Promise<boolean> {
    const doomed = this.connections.filter(({ session }) => session?.fatalError !== undefined)
    const rivals = rivalWaiters(this.sessions.map(({ runner }) => runner))
    const withdrawable = rivals.find(({ canWithdraw }) => canWithdraw)
    if (rivals.length > 0 && withdrawable === undefined) this.warnings.push(WARNINGS.waiters)
    // The oldest request goes first, as in the queue of a lock.
    const [ready] = this.connections
      .filter(({ isReady }) => isReady())
      .sort((a, b) => (a.session?.sinceUs ?? 0) - (b.session?.sinceUs ?? 0))
    if (withdrawable !== undefined) await withdrawable.withdraw()
    else if (doomed.length > 0) await this.end(doomed)
    else if (ready !== undefined) await this.resume(ready)
    else {
      const timer = this.nextTimer()
      if (timer === undefined || timer.dueUs > this.time.monotonicUs) return false
      await timer.fire()
    }
    return true
  }

  private async resume(connection: Connection): Promise<void> {
    try {
      connection.isReady = (await connection.steps.next()).value!
    } catch (error) {
      if (!(error instanceof Disconnected)) throw error
      await this.end([connection])
    }
  }

  private async end(connections: readonly Connection[]): Promise<void> {
    this.connections = this.connections.filter((one) => !connections.includes(one))
    const sessions = connections.flatMap(({ session }) => session ?? [])
    // Waiters go first, so that none of them gets its lock and commits.
    const busy = sessions.map(({ login }) => login).filter(({ backend }) => backend.isBusy)
    if (busy.length > 0)
      await this.server.control.query(
        `SELECT ${busy.map(({ backend }) => `pg_terminate_backend(${backend.pid})`).join()}`,
      )
    for (const { backend, database } of busy) {
      await backend.closed
      // It may have committed a part of its request.
      this.reportUnknownWrites(database)
    }
    for (const session of sessions) await session.release()
    for (const { socket, session } of connections) {
      // Replies that were waiting for a commit must not suggest that it has happened.
      if (session?.fatalError !== undefined) socket.output.splice(0, Infinity, session.fatalError)
      socket.flush()
      socket.emit('closed')
    }
  }
}
