import type timers from 'node:timers'
import { adopt } from '../../../host/realm/adopt.ts'
import type { AddonHost } from '../adapter.ts'
import { arrayOf, COLUMN, type Driver, type Query, type QueryResult, UnsupportedColumn } from './driver.ts'
import { EngineError, type Lease, Pool } from './pool.ts'

/** How the interface between engine and adapter differs between versions of Prisma. */
export interface Dialect {
  /** Whether the adapter sends BEGIN. Otherwise the engine does. */
  readonly adapterBegins: boolean
  /** Whether the kinds of server error are `Postgres` and `Mysql`, rather than in lower case. */
  readonly capitalizesErrors: boolean
  /** Whether the engine takes JSON columns as values, rather than as text. */
  readonly adapterParsesJson: boolean
}

type Result = { readonly ok: true; readonly value: unknown } | { readonly ok: false; readonly error: object }

/** The code of "Error in external connector", with which the engine hands an adapter's error back. */
const EXTERNAL_ERROR = 'P2036'
/** How the engine prints PostgreSQL's `deadlock_detected`, for which it has no code of its own. */
const DEADLOCK = 'code: "40P01"'
/** Tells a JSON `null` from a column that is NULL. */
const JSON_NULL = '$__prisma_null'
const WRITE_CONFLICT = 'Transaction failed due to a write conflict or a deadlock. Please retry your transaction'

/** Connects the WebAssembly engine, which has no sockets, to a database. */
export class DriverAdapter {
  private readonly host: AddonHost
  private readonly driver: Driver
  private readonly dialect: Dialect
  private readonly url: URL
  private pool: Pool
  private readonly errors = new Map<number, unknown>()
  private lastErrorId = 0
  /** Connections for interactive transactions that the engine is about to start. */
  private readonly reserved: Lease[] = []

  constructor(host: AddonHost, driver: Driver, dialect: Dialect, url: URL) {
    this.host = host
    this.driver = driver
    this.dialect = dialect
    this.url = url
    this.pool = new Pool(host, driver, url)
  }

  /** Opens the first connection, as the native engine does in `$connect()`. */
  async connect(): Promise<void> {
    const lease = await this.pool.acquire()
    lease.release()
  }

  disconnect(): void {
    this.pool.close()
    this.pool = new Pool(this.host, this.driver, this.url)
  }

  /** Takes a connection before `start` runs, because the engine does not apply `maxWait` to an adapter's pool. */
  async startTransaction(maxWaitMs: number, start: () => Promise<string>): Promise<string> {
    let lease: Lease
    try {
      lease = await this.pool.acquire(maxWaitMs)
    } catch (error) {
      const { code, meta } = error instanceof EngineError ? error : { code: undefined, meta: undefined }
      return JSON.stringify({ is_panic: false, message: (error as Error).message, error_code: code, meta })
    }
    this.reserved.push(lease)
    try {
      return await start()
    } finally {
      if (this.reserved.includes(lease)) this.reserved.splice(this.reserved.indexOf(lease), 1)[0]!.release()
    }
  }

  /** The object that the engine calls. */
  forEngine(): object {
    const info = { schemaName: this.driver.schemaOf(this.url), supportsRelationJoins: true }
    const run = async (query: Query): Promise<QueryResult> => {
      const lease = await this.pool.acquire()
      return await lease.query(query).finally(lease.release)
    }
    const begin = (level?: string | null): Promise<Result> => this.attempt(() => this.transaction(level ?? undefined))
    return adopt({
      ...this.queryable(run),
      getConnectionInfo: () => adopt({ ok: true, value: { ...info } }),
      executeScript: (sql: string) => this.attempt(async () => void (await run({ sql, args: [] }))),
      dispose: () => this.attempt(async () => this.disconnect()),
      startTransaction: begin,
      // Versions 5.20 to 6.5 first take a connection, and then start the transaction on it.
      transactionContext: begin,
    })
  }

  /** Replaces the errors in a response of the engine with those that the native engine documents. */
  withNativeErrors(response: string): string {
    if (!response.includes(EXTERNAL_ERROR) && !response.includes('40P01')) return response
    const revived: unknown = JSON.parse(response, (_key, value: Record<string, unknown> | null) => {
      if (value?.['is_panic'] !== false) return value
      if (value['error_code'] === undefined && String(value['message']).includes(DEADLOCK))
        return { ...value, error_code: 'P2034', message: WRITE_CONFLICT, meta: {} }
      if (value['error_code'] !== EXTERNAL_ERROR) return value
      const { id, ...meta } = value['meta'] as { readonly id: number }
      const error = this.errors.get(id)
      this.errors.delete(id)
      if (!(error instanceof EngineError)) throw error
      return { ...value, error_code: error.code, message: error.message, meta: { ...meta, ...error.meta } }
    })
    return JSON.stringify(revived)
  }

  private queryable(run: (query: Query) => Promise<QueryResult>): Record<string, unknown> {
    return {
      provider: this.driver.provider,
      adapterName: 'petrel',
      queryRaw: (query: Query) => this.attempt(async () => this.resultForEngine(await run(query))),
      executeRaw: (query: Query) => this.attempt(async () => (await run(query)).affectedRows),
    }
  }

  private async transaction(isolationLevel: string | undefined): Promise<object> {
    const lease = this.reserved.shift() ?? (await this.pool.acquire())
    try {
      if (this.dialect.adapterBegins)
        for (const sql of this.driver.begin(isolationLevel)) await lease.query({ sql, args: [] })
    } catch (error) {
      lease.discard()
      throw error
    }
    return this.transactionOn(lease)
  }

  private transactionOn(lease: Lease): object {
    let hasEnded = false
    let isTaken = false
    const { queryRaw, ...members } = this.queryable(async (query) => {
      const isEnd = query.sql === 'COMMIT' || query.sql === 'ROLLBACK'
      try {
        const result = await lease.query(query)
        hasEnded = isEnd
        return result
      } catch (error) {
        // The engine forgets a transaction whose last statement fails.
        if (isEnd) lease.discard()
        throw error
      }
    })
    // The engine has sent COMMIT or ROLLBACK by now, unless it has abandoned the transaction.
    const end = (): Promise<Result> => this.attempt(async () => (hasEnded ? lease.release() : lease.discard()))
    const transaction = adopt({
      ...members,
      options: { usePhantomQuery: false },
      startTransaction: (): Promise<Result> => this.attempt(async () => transaction),
      commit: end,
      rollback: end,
    })
    // If `maxWait` passes during BEGIN, the engine stops waiting without notice, and the connection would never be returned.
    const { setImmediate } = this.host.builtin('timers') as typeof timers
    setImmediate(() => isTaken || lease.discard())
    return Object.defineProperty(transaction, 'queryRaw', { get: () => ((isTaken = true), queryRaw) })
  }

  /** Gives the engine a result in the form that it expects, in a promise that passes its `instanceof` test. */
  private attempt(work: () => Promise<unknown>): Promise<Result> {
    const OwnPromise = this.host.program.prototypeOf!('Promise').constructor as PromiseConstructor
    return new OwnPromise((resolve) => {
      work().then(
        (value) => resolve(adopt({ ok: true, value })),
        (error: unknown) => resolve(adopt({ ok: false, error: this.errorForEngine(error) })),
      )
    })
  }

  private resultForEngine(result: QueryResult): QueryResult {
    if (!this.dialect.adapterParsesJson) return { ...result }
    const parse = (value: unknown): unknown => {
      if (Array.isArray(value)) return value.map(parse)
      return value === null ? null : (JSON.parse(value as string) ?? JSON_NULL)
    }
    const isJson = result.columnTypes.map((type) => type === COLUMN.json || type === arrayOf('json'))
    return { ...result, rows: result.rows.map((row) => row.map((value, at) => (isJson[at] ? parse(value) : value))) }
  }

  private errorForEngine(error: unknown): object {
    if (error instanceof UnsupportedColumn) return { kind: 'UnsupportedNativeDataType', type: error.message }
    const { provider } = this.driver
    const fields = this.driver.serverErrorOf(error)
    // The engine translates the server's errors with the same code as the native one.
    const kind = this.dialect.capitalizesErrors ? provider[0]!.toUpperCase() + provider.slice(1) : provider
    if (fields !== undefined) return { kind, ...fields }
    this.errors.set(++this.lastErrorId, error)
    return { kind: 'GenericJs', id: this.lastErrorId }
  }
}
