import type net from 'node:net'
import type os from 'node:os'
import type timers from 'node:timers'
import type { AddonHost } from '../adapter.ts'
import type { Connection, Driver, Query, QueryResult } from './driver.ts'

/** A failure that the native engine reports itself, with a code from Prisma's error reference. */
export class EngineError extends Error {
  readonly code: string
  readonly meta: object

  constructor(code: string, message: string, meta: object = {}) {
    super(message)
    this.code = code
    this.meta = meta
  }
}

/** A connection that one query or transaction has to itself. */
export interface Lease {
  query(query: Query): Promise<QueryResult>
  /** Returns the connection to the pool. Later calls of this and of `discard` do nothing. */
  release(): void
  /** Closes the connection, which rolls back its transaction. */
  discard(): void
}

interface Pooled {
  readonly connection: Connection
  readonly socket: net.Socket
  idleSinceMs: number
}

/** The documented defaults of the URL parameters, in seconds. 0 means no limit. */
const DEFAULT_SECONDS = { pool_timeout: 10, connect_timeout: 5, socket_timeout: 0, max_idle_connection_lifetime: 300 }

/** A connection pool with the limits, timeouts and errors of Prisma's native engine. */
export class Pool {
  private readonly host: AddonHost
  private readonly driver: Driver
  private readonly url: URL
  private readonly limit: number
  private readonly idle: Pooled[] = []
  private readonly waiting: (() => void)[] = []
  /** Connections that are leased or being opened. */
  private busy = 0
  private isClosed = false

  constructor(host: AddonHost, driver: Driver, url: URL) {
    this.host = host
    this.driver = driver
    this.url = url
    const cores = (host.builtin('os') as typeof os).cpus().length
    this.limit = Number(url.searchParams.get('connection_limit') ?? 2 * cores + 1)
  }

  /** `maxWaitMs` is the option of an interactive transaction. */
  async acquire(maxWaitMs = 0): Promise<Lease> {
    const leased = this.lease()
    const exhausted = (timeout: number): EngineError => {
      const message = `Timed out fetching a new connection from the connection pool. More info: http://pris.ly/d/connection-pool (Current connection pool timeout: ${timeout}, connection limit: ${this.limit})`
      return new EngineError('P2024', message, { connection_limit: this.limit, timeout })
    }
    const notStarted = (): EngineError => {
      const error = 'Unable to start a transaction in the given time.'
      return new EngineError('P2028', `Transaction API error: ${error}`, { error })
    }
    try {
      return await this.within(
        maxWaitMs / 1000,
        this.within(this.secondsOf('pool_timeout'), leased, exhausted),
        notStarted,
      )
    } catch (error) {
      // The caller has been given an error. If its turn still comes, it passes to the next.
      leased.then((lease) => lease.release()).catch(() => {})
      throw error
    }
  }

  close(): void {
    this.isClosed = true
    for (const { socket } of this.idle.splice(0)) socket.destroy()
  }

  private async lease(): Promise<Lease> {
    if (this.busy < this.limit) this.busy++
    else await new Promise<void>((resolve) => this.waiting.push(resolve))
    try {
      return this.leaseOf(this.takeIdle() ?? (await this.open()))
    } catch (error) {
      this.passTurn()
      throw error
    }
  }

  private passTurn(): void {
    const next = this.waiting.shift()
    if (next === undefined) this.busy--
    else next()
  }

  private takeIdle(): Pooled | undefined {
    const lifetimeMs = 1000 * this.secondsOf('max_idle_connection_lifetime') || Infinity
    for (let pooled; (pooled = this.idle.pop());) {
      if (pooled.socket.writable && this.host.program.ctx.now - pooled.idleSinceMs < lifetimeMs) return pooled
      pooled.socket.destroy()
    }
    return undefined
  }

  private async open(): Promise<Pooled> {
    const { driver, url } = this
    const [host, port] = [url.hostname.replaceAll(/[[\]]/g, ''), Number(url.port || driver.defaultPort)]
    const unreachable = (): EngineError =>
      new EngineError(
        'P1001',
        `Can't reach database server at \`${host}:${port}\`\n\nPlease make sure your database server is running at \`${host}:${port}\`.`,
        { database_host: host, database_port: port },
      )
    const socket = (this.host.builtin('net') as typeof net).connect({ host, port, noDelay: true })
    const opened = new Promise((resolve, reject) => socket.on('connect', resolve).on('error', reject))
    try {
      const loggedIn = opened.then(() => driver.logIn(socket, url))
      return {
        socket,
        connection: await this.within(this.secondsOf('connect_timeout'), loggedIn, unreachable),
        idleSinceMs: 0,
      }
    } catch (error) {
      socket.destroy()
      throw driver.serverErrorOf(error) === undefined ? unreachable() : error
    }
  }

  private leaseOf(pooled: Pooled): Lease {
    const { socket, connection } = pooled
    let isOver = false
    socket.ref()
    const release = (): void => {
      if (isOver) return
      isOver = true
      pooled.idleSinceMs = this.host.program.ctx.now
      // The native engine's connections do not keep a process alive.
      socket.unref()
      if (this.isClosed) socket.destroy()
      else this.idle.push(pooled)
      this.passTurn()
    }
    const timedOut = (seconds: number): EngineError => {
      socket.destroy()
      return new EngineError('P1008', `Operations timed out after \`${seconds}s\`.`)
    }
    return {
      release,
      discard: () => {
        if (!isOver) socket.destroy()
        release()
      },
      query: async (query) => {
        if (isOver) throw closed()
        try {
          return await this.within(this.secondsOf('socket_timeout'), connection.query(query), timedOut)
        } catch (error) {
          if (error instanceof EngineError || this.driver.serverErrorOf(error) !== undefined) throw error
          throw socket.readable && socket.writable ? error : closed()
        }
      },
    }
  }

  private secondsOf(parameter: keyof typeof DEFAULT_SECONDS): number {
    return Number(this.url.searchParams.get(parameter) ?? DEFAULT_SECONDS[parameter])
  }

  private async within<Value>(
    seconds: number,
    work: Promise<Value>,
    failure: (seconds: number) => EngineError,
  ): Promise<Value> {
    if (seconds === 0) return await work
    const { setTimeout, clearTimeout } = this.host.builtin('timers') as typeof timers
    return await new Promise((resolve, reject) => {
      const timer = setTimeout(() => reject(failure(seconds)), 1000 * seconds)
      void work.then(resolve, reject).finally(() => clearTimeout(timer))
    })
  }
}

function closed(): EngineError {
  return new EngineError('P1017', 'Server has closed the connection.')
}
