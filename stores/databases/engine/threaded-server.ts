import fs from 'node:fs'
import { join } from 'node:path'
import type { ProgramSpec } from '../../../nodejs/host/program-spec.ts'
import { giveToServer } from './directories.ts'
import type { Driver, Server, Shutdown } from './driver.ts'
import { readTree, restoreTree, type Tree } from './files.ts'
import { digestOf, unavailable } from './installation.ts'
import { forSetUp, migrate } from './migration.ts'
import { DatabaseNode } from './node.ts'
import { RUN_START, SETUP_START } from './pool.ts'
import { PROPERTIES, Session, valueOf } from './session.ts'
import type { Request, Response, ServerEvent, Supervisor, Time } from './supervisor.ts'

/** The path of the data directory inside the server. */
export const DATA_DIRECTORY = '/proc/self/cwd'
/** As in native/shared.h. */
const CHUNK_BYTES = 65_536
/** The connection of {@link ThreadedServer.query}. */
const ADMINISTRATOR = 4
const MAX_WAIT_US = 600_000_000
const CATCH_UP_US = 3_000_000

/** What differs between threaded servers. */
export interface Recipe {
  readonly command: readonly string[]
  /** Returns when a restarted server can serve clients. */
  awaitReady(server: ThreadedServer): void
  /** Makes everything durable that a graceful shutdown would. */
  flush(server: ThreadedServer): void
}

function closed(connection: number): ServerEvent {
  return { kind: 'closed', connection, value: 0, bytes: Buffer.alloc(0) }
}

/** A server under native/threaded. A run uses a copy of a suspended process, and a restart really recovers its files. */
export class ThreadedServer implements Server {
  readonly supervisor: Supervisor
  private readonly driver: Driver
  private readonly recipe: Recipe
  private readonly data: string
  private readonly connections = new Set<number>()
  private files: Tree = new Map()
  private name = ''
  private seed = 0
  private time = SETUP_START
  private wakeUs = -1
  private isObserved = false
  private session!: Session

  constructor(supervisor: Supervisor, driver: Driver, recipe: Recipe) {
    this.supervisor = supervisor
    this.driver = forSetUp(driver)
    this.recipe = recipe
    this.data = join(supervisor.directory, 'data')
  }

  /** Runs a command that creates a data directory. It runs in simulation, so that every cache has the same bytes. */
  install(command: readonly string[], input: string): Tree {
    const path = join(this.supervisor.directory, 'input')
    fs.writeFileSync(path, input)
    giveToServer(path)
    restoreTree(this.data, new Map())
    let { events } = this.launch(command)
    while (events.length === 0 && this.wakeUs >= 0 && this.wakeUs < MAX_WAIT_US)
      ({ events } = this.send({ kind: 'tick', time: this.timeAt(this.wakeUs) }))
    if (
      events[0]?.kind !== 'exited' ||
      events[0].value !== 0 ||
      /ERROR|Permission denied|cannot /.test(this.supervisor.log())
    )
      throw this.supervisor.startFailure(command[0]!)
    fs.rmSync(path)
    this.time = SETUP_START
    return this.takeFiles()
  }

  /** `notBeforeUs` must be later than anything recorded in the files. */
  start(name: string, files: Tree, notBeforeUs: number): void {
    this.name = name
    this.files = files
    this.time = this.timeAt(notBeforeUs)
    restoreTree(this.data, files)
    this.boot()
  }

  /** Kills the server, and returns and removes its files. */
  takeFiles(): Tree {
    this.supervisor.send({ kind: 'kill' })
    const files = readTree(this.data, this.files)
    fs.rmSync(this.data, { recursive: true })
    return files
  }

  /** Runs a query outside the simulation, moving the server's clock until it finishes. */
  query<Result>(text: string, parameters: readonly unknown[] = []): Result {
    const query = this.session.query(text, parameters, ADMINISTRATOR)
    this.runUntil(() => query.outcome !== undefined)
    return valueOf(query.outcome!) as Result
  }

  sleep(ms: number): void {
    const endUs = this.time.monotonicUs + ms * 1000
    this.runUntil(() => this.time.monotonicUs >= endUs)
  }

  /** Repeats a check, which may call `query`. */
  poll(isDone: () => boolean): void {
    let nextUs = 0
    this.runUntil(() => {
      if (this.time.monotonicUs < nextUs) return false
      nextUs = this.time.monotonicUs + 20_000
      return isDone()
    })
  }

  migrate(spec: ProgramSpec | undefined, url: string): void {
    this.session.closeQueries()
    if (spec === undefined) return
    migrate(new DatabaseNode(this.driver, this.newSession()), this.name, spec, { DATABASE_URL: url })
    for (const connection of this.connections) this.session.close(connection)
  }

  /** Takes the snapshot that runs start from. Overdue background work is done first, instead of in every run. */
  freeze(): this {
    this.session.closeQueries()
    this.time = this.timeAt(RUN_START.monotonicUs - CATCH_UP_US)
    // This counts as activity, after which timers fire on time again.
    this.session.close(ADMINISTRATOR)
    this.runUntil(() => this.wakeUs >= RUN_START.monotonicUs)
    this.time = RUN_START
    this.session.tick()
    this.refuseConnections()
    this.send({ kind: 'freeze', time: RUN_START })
    this.files = readTree(this.data, this.files)
    return this
  }

  reset(seed: number, time: Time): void {
    this.supervisor.send({ kind: 'kill' })
    restoreTree(this.data, this.files)
    this.supervisor.clearLog()
    this.connections.clear()
    this.seed = seed
    this.time = time
    this.send({ kind: 'restore', value: seed, time })
  }

  close(): void {
    this.supervisor.close()
  }

  send(request: Request): Response {
    const { kind, connection = 0, time = this.time } = request
    const isObserving = connection === PROPERTIES
    const response = this.supervisor.send({ ...request, bytes: request.bytes?.subarray(0, CHUNK_BYTES), isObserving })
    // Properties talk to a copy of the server, which lasts until the next other request.
    const wasObserved = this.isObserved
    this.isObserved = isObserving
    if (isObserving)
      return {
        ...response,
        events: response.events.filter((event) => event.connection === connection),
        wakeUs: this.wakeUs,
      }
    if (kind === 'open') this.connections.add(connection)
    else if (kind === 'close') this.connections.delete(connection)
    this.time = this.timeAt(this.time.monotonicUs, time)
    this.wakeUs = response.wakeUs
    return wasObserved ? { ...response, events: [closed(PROPERTIES), ...response.events] } : response
  }

  /** The new process recovers at once, so that properties can query it. Its clock is then ahead by `recoveryMs`. */
  restart(how: Shutdown, time: Time): ReturnType<Server['restart']> {
    const events = [PROPERTIES, ...this.connections].map(closed)
    this.time = this.timeAt(this.time.monotonicUs, time)
    this.session = this.newSession()
    if (how === 'graceful') {
      for (const connection of this.connections) this.session.close(connection)
      this.recipe.flush(this)
    }
    this.boot()
    this.recipe.awaitReady(this)
    this.session.closeQueries()
    this.refuseConnections()
    return { events, written: 0, wakeUs: this.wakeUs, recoveryMs: (this.time.monotonicUs - time.monotonicUs) / 1000 }
  }

  private launch(command: readonly string[]): Response {
    this.connections.clear()
    this.isObserved = false
    const value = Number.parseInt(digestOf([this.name, this.seed, this.time.monotonicUs]).slice(0, 8), 16)
    const bytes = Buffer.from(`HOSTNAME=${this.name || 'localhost'}\0${command.join('\0')}\0`)
    return this.send({ kind: 'start-threaded', value, bytes, time: this.time })
  }

  private boot(): void {
    const { command } = this.recipe
    if (this.launch(command).events.length > 0) throw this.supervisor.startFailure(command[0]!)
    this.session = this.newSession()
  }

  private newSession(): Session {
    return new Session(
      this.driver,
      (step) => step(this),
      () => this.time,
    )
  }

  /** Advances `base` to this monotonic time. Never goes backwards. */
  private timeAt(monotonicUs: number, base: Time = this.time): Time {
    return monotonicUs <= base.monotonicUs
      ? base
      : { monotonicUs, wallUs: base.wallUs - base.monotonicUs + monotonicUs }
  }

  /** Outside the simulation, no other host can be reached. */
  private refuseConnections(): void {
    const { events } = this.session
    for (let event = events.shift(); event !== undefined; event = events.shift())
      if (event.kind === 'connect') this.session.close(event.connection)
  }

  private runUntil(isDone: () => boolean): void {
    for (const limitUs = this.time.monotonicUs + MAX_WAIT_US; !isDone();) {
      if (this.wakeUs < 0 || this.wakeUs > limitUs)
        throw unavailable(
          `The server of ${this.name} did not respond within 10 virtual minutes. Its last output:\n${this.supervisor.log()}`,
        )
      this.time = this.timeAt(this.wakeUs)
      this.session.tick()
      this.refuseConnections()
    }
  }
}
