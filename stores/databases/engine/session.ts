import { asPetrel } from '../../../nodejs/host/inline-client.ts'
import type { Driver, Outcome, QueryCodec, Recovery, Server, Shutdown } from './driver.ts'
import { unavailable } from './installation.ts'
import type { Request, Response, ServerEvent, Time } from './supervisor.ts'

/** A statement never finished, or took the server down. */
export class StatementError extends Error {
  override readonly name = 'StatementError'
}

export interface Query {
  outcome?: Outcome
}

export type Perform = <Result>(step: (server: Server) => Result) => Result

// The connection ids for the queries of the test and of properties. Simulated clients have negative ids.
const TEST = 1
export const PROPERTIES = 2
const RECOVERY = 3
const FIRST_CHANNEL = 10
const MAX_HURRY_MS = 200
const SIGKILL = 9
const MAX_SHOWN_LENGTH = 300

/** Statements that have exceeded the CPU limit. They then get a tenth of it, because shrinking repeats them often. */
const endlessStatements = new WeakMap<Driver, Set<string>>()

/** What one run does with its server, across restarts of the node. */
export class Session {
  /** What the server has sent to clients, until the node forwards it. */
  readonly events: ServerEvent[] = []
  wakeUs = -1
  /** How often clients and queries have sent something to the server, or its timers have fired. */
  requests = 0
  now: () => Time
  /** Gets the server's reports of what a connection has read and written, before the replies that they belong to. */
  onAccess: ((connection: number, report: Buffer) => void) | undefined
  private readonly driver: Driver
  private perform: Perform
  private readonly unsent = new Map<number, Uint8Array>()
  /** The connections whose latest statement is a heartbeat. */
  private readonly heartbeats = new Set<number>()
  private readonly lastStatements = new Map<number, string>()
  private readonly observers = new Map<number, { readonly codec: QueryCodec; readonly pending: Query[] }>()
  private readonly channels = new Map<number, () => QueryCodec>()
  private failure: Error | undefined

  constructor(driver: Driver, perform: Perform, now: () => Time) {
    this.driver = driver
    this.perform = perform
    this.now = now
  }

  get hasPendingQuery(): boolean {
    return this.isPending(undefined)
  }

  /** Runs a step that concerns the server's files. It is repeated if the run continues on another server. */
  onServer<Result>(step: (server: Server) => Result): Result {
    return asPetrel(() => this.perform(step))
  }

  /** Continues on another server. The connections of clients to the present one must have ended. */
  moveTo(perform: Perform): void {
    this.closeQueries()
    this.perform = perform
    this.tick()
  }

  /** Returns the id of a further connection for queries. */
  addChannel(createCodec: () => QueryCodec): number {
    const connection = FIRST_CHANNEL + this.channels.size
    this.channels.set(connection, createCodec)
    return connection
  }

  open(connection: number, hosts = 0): void {
    this.send({
      kind: 'open',
      connection,
      value: hosts,
      bytes: Buffer.from(this.driver.socketName ?? ''),
      isObserving: connection > 0,
    })
  }

  /** Sends bytes to the server. `statement` appears in the error if the server hangs or crashes. */
  write(connection: number, bytes: Uint8Array, statement: string | undefined, isHeartbeat = false): void {
    if (isHeartbeat) this.heartbeats.add(connection)
    else this.heartbeats.delete(connection)
    if (statement !== undefined) this.lastStatements.set(connection, statement)
    const earlier = this.unsent.get(connection)
    this.unsent.set(connection, earlier === undefined ? bytes : Buffer.concat([earlier, bytes]))
    this.flush(connection)
  }

  /** Makes the connection's next statement take this long. */
  stall(connection: number, durationMs: number): void {
    this.send({ kind: 'stall', connection, value: Math.round(durationMs * 1000) })
  }

  close(connection: number): void {
    this.forget(connection)
    this.send({ kind: 'close', connection })
    this.flush(connection)
  }

  tick(): void {
    this.send({ kind: 'tick' })
    this.flush()
  }

  restart(how: Shutdown): Recovery {
    if (this.failure !== undefined) return {}
    this.hurry()
    const time = this.now()
    const response = this.perform((server) => server.restart(how, time))
    this.receive(response)
    if (how !== 'graceful' && this.driver.afterCrash !== undefined) {
      this.query(this.driver.afterCrash, [], RECOVERY)
      this.close(RECOVERY)
    }
    return response
  }

  /** Advances a threaded server's clock until a query finishes, for use when simulated time is standing still. */
  hurry(connection?: number): void {
    if (this.driver.isThreaded !== true) return
    for (let ms = 0; ms < MAX_HURRY_MS && this.isPending(connection); ms++) {
      this.send({ kind: 'tick', connection: connection ?? TEST, value: 1000 })
      this.flush(connection)
    }
  }

  /** Starts a query of the test. It has no outcome yet if it waits, for example for a lock. */
  query(text: string, parameters: readonly unknown[] = [], connection = TEST): Query {
    const isOpen = this.observers.has(connection)
    const observer = this.observers.get(connection) ?? {
      codec: this.channels.get(connection)?.() ?? this.driver.codec(connection === PROPERTIES),
      pending: [],
    }
    const bytes = observer.codec.encode(text, parameters)
    const query: Query = {}
    observer.pending.push(query)
    this.observers.set(connection, observer)
    if (!isOpen) this.open(connection)
    if (query.outcome === undefined) this.write(connection, bytes, text)
    return query
  }

  /** Runs a query of a property, during which time stands still. */
  queryNow(text: string, parameters: readonly unknown[] = []): unknown {
    const query = this.query(text, parameters, PROPERTIES)
    this.hurry(PROPERTIES)
    if (query.outcome !== undefined) return valueOf(query.outcome)
    this.close(PROPERTIES)
    throw new Error(`A property cannot wait, but its query is blocked by a lock or sleeps: ${shortened(text)}`)
  }

  closeQueries(): void {
    for (const connection of this.observers.keys()) this.close(connection)
  }

  /** Without a connection, it looks at those of the test and the channels. */
  private isPending(connection: number | undefined): boolean {
    if (connection !== undefined) return this.observers.get(connection)?.pending[0] !== undefined
    return this.isPending(TEST) || [...this.channels.keys()].some((channel) => this.isPending(channel))
  }

  /** Input that did not fit into a socket is offered again whenever the server has made progress. */
  private flush(cause?: number): void {
    for (let hasProgressed = true; hasProgressed;) {
      hasProgressed = false
      for (const [connection, bytes] of this.unsent) {
        if (cause === PROPERTIES && connection !== cause) continue
        const value = Number(this.heartbeats.has(connection))
        const { written } = this.send({ kind: 'write', connection, value, bytes })
        hasProgressed ||= written > 0
        if (written === bytes.length) this.unsent.delete(connection)
        else if (this.unsent.has(connection)) this.unsent.set(connection, bytes.subarray(written))
      }
    }
  }

  private send(partial: Request): Response {
    if (this.failure !== undefined) throw this.failure
    const { kind, connection = 0, value, bytes, isObserving = connection === PROPERTIES } = partial
    const wasEndless = endlessStatements.get(this.driver)?.has(this.lastStatements.get(connection) ?? '') === true
    const maxCpuMs = this.driver.maxStatementCpuMs / (wasEndless ? 10 : 1)
    this.requests++
    const request = { kind, connection, value, bytes, isObserving, time: this.now(), maxCpuMs }
    const response = this.perform((server) => server.send(request))
    this.receive(response)
    if (this.failure !== undefined) throw this.failure
    return response
  }

  private receive({ events, wakeUs }: Response): void {
    this.wakeUs = wakeUs
    const fatal = events.find(({ kind }) => kind === 'endless' || kind === 'exited')
    if (fatal !== undefined) this.fail(fatal)
    else
      for (const event of joined(events)) {
        const observer = this.observers.get(event.connection)
        if (event.kind === 'accessed') this.onAccess?.(event.connection, event.bytes)
        else if (observer === undefined) this.events.push(event)
        else if (event.kind === 'data')
          for (const outcome of observer.codec.decode(event.bytes)) (observer.pending.shift() ?? {}).outcome = outcome
        if (event.kind === 'closed') this.forget(event.connection)
      }
  }

  private fail({ kind, connection, value }: ServerEvent): void {
    const { driver } = this
    const statement = this.lastStatements.get(connection) ?? 'unknown'
    if (kind === 'endless') {
      endlessStatements.set(driver, (endlessStatements.get(driver) ?? new Set<string>()).add(statement))
      this.failure = new StatementError(
        `endless query: ${shortened(statement)}. It exceeded ${driver.maxStatementCpuMs} ms of CPU time or 256 MiB of results. ` +
          'If it is only slow, raise maxStatementCpuMs.',
      )
    } else {
      const log = this.perform((server) => server.supervisor?.log())
      const reason =
        value === 0
          ? 'exited'
          : `was ended by signal ${value}${value === SIGKILL ? ', perhaps for lack of memory' : ''}`
      this.failure = unavailable(`The database server ${reason}. Its last output:\n${log}`)
    }
    for (const id of this.observers.keys()) this.forget(id)
  }

  private forget(connection: number): void {
    for (const query of this.observers.get(connection)?.pending ?? [])
      query.outcome = {
        error: this.failure ?? new Error('The server closed the connection before the query finished.'),
      }
    for (const map of [this.observers, this.unsent, this.lastStatements, this.heartbeats]) map.delete(connection)
  }
}

export function valueOf(outcome: Outcome): unknown {
  if ('error' in outcome) throw outcome.error
  return outcome.value
}

function shortened(statement: string): string {
  const line = statement.trim().replaceAll(/\s+/g, ' ')
  return line.length > MAX_SHOWN_LENGTH ? `${line.slice(0, MAX_SHOWN_LENGTH)}…` : line
}

/** Merges each connection's data, because how it was split depends on the host's socket buffers. */
function joined(events: readonly ServerEvent[]): readonly ServerEvent[] {
  if (events.length < 2) return events
  const parts = new Map<number, Buffer[]>()
  const kept: ServerEvent[] = []
  for (const event of events) {
    if (event.kind !== 'data') kept.push(event)
    else if (parts.has(event.connection)) parts.get(event.connection)!.push(event.bytes)
    else {
      parts.set(event.connection, [event.bytes])
      kept.push(event)
    }
  }
  return kept.map((event) =>
    event.kind === 'data' ? { ...event, bytes: Buffer.concat(parts.get(event.connection)!) } : event,
  )
}
