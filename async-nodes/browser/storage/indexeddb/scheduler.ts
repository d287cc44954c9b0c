/** Orders, commits and aborts the transactions of one profile. It runs in the browser's process, and never in a page. */
import type { Millis, NodeId } from '../../../../sim/machine/machine.ts'
import { ConstraintViolation, type Failure } from './errors.ts'
import type { CommitRequest, Database, Transaction } from './protocol.ts'
import { rollBack, type UndoLog } from './tables.ts'

export interface BrowserClock {
  nowMs(): Millis
  after(ms: Millis, task: () => void): void
}

/** Linux writes dirty pages within this time. */
const FLUSH_MS = 30_000
/** Chromium aborts a transaction that blocks others once its page has been silent for a minute, and looks three times. */
const INACTIVITY = { maxMs: 60_000, checkEveryMs: 20_000 }

export const FAILURES = {
  aborted: { name: 'AbortError', message: 'The transaction was aborted.' },
  lost: {
    name: 'UnknownError',
    message: 'Connection to Indexed Database server lost. Refresh the page to try again',
    isFault: true,
  },
  full: { name: 'QuotaExceededError', message: 'The quota has been exceeded.', isFault: true },
  internal: { name: 'UnknownError', message: 'Internal error committing transaction.', isFault: true },
  inactive: { name: 'TimeoutError', message: 'Transaction timed out due to inactivity.', isFault: true },
} as const satisfies Readonly<Record<string, Failure>>

export class TransactionScheduler {
  /** The number of active faults that fill the quota. */
  fullFaults = 0
  /** The tabs whose next write will abort. */
  readonly doomed = new Set<NodeId>()
  private readonly clock: BrowserClock
  private readonly onEnded: (database: Database) => void
  /** The commits that a power loss can take back, oldest first. */
  private unflushed: { readonly atMs: Millis; readonly undo: UndoLog }[] = []

  constructor(clock: BrowserClock, onEnded: (database: Database) => void) {
    this.clock = clock
    this.onEnded = onEnded
  }

  begin(transaction: Transaction): void {
    const { connection } = transaction
    const { database } = connection
    if (!database.connections.has(connection)) return this.abort(transaction, FAILURES.lost)
    database.transactions.push(transaction)
    this.startWaiting(database)
    this.watch(database)
  }

  /** Without `answer`, an error aborts the transaction. */
  request<Result>(
    transaction: Transaction,
    operation: (undo: UndoLog) => Result,
    answer?: (outcome: { readonly result: Result } | { readonly failure: Failure }) => void,
  ): void {
    this.inTurn(transaction, () => {
      const outcome = attempt(operation, transaction.undo)
      if ('failure' in outcome) transaction.errors.push(outcome.failure)
      if (answer !== undefined)
        transaction.connection.page.send('the result of an IndexedDB request', () => answer(outcome))
      else if ('failure' in outcome) this.abort(transaction, outcome.failure)
    })
  }

  commit(transaction: Transaction, { handledErrors, addsData, isStrict, schema }: CommitRequest): void {
    this.inTurn(transaction, () => {
      const { connection, mode, undo, errors } = transaction
      const { database, page, version } = connection
      const hasWrites = undo.length > 0
      if (errors.length > handledErrors) return this.abort(transaction, errors[handledErrors]!)
      // Chromium reports the quota here, after the success of each request.
      if (addsData && this.fullFaults > 0) return this.abort(transaction, FAILURES.full)
      if (hasWrites && this.doomed.delete(page.tab)) return this.abort(transaction, FAILURES.internal)
      if (mode === 'versionchange') Object.assign(database, { version, schema })
      if (mode === 'versionchange' || (isStrict && hasWrites)) this.flush()
      else if (hasWrites) this.unflushed.push({ atMs: this.clock.nowMs(), undo })
      if (hasWrites) page.hasCommitted(transaction)
      this.end(transaction, undefined)
    })
  }

  abort(transaction: Transaction, failure: Failure): void {
    if (transaction.state === 'ended') return
    rollBack(transaction.undo)
    this.end(transaction, failure)
  }

  /** All databases of an origin share one log, so a flush covers every earlier commit. */
  flush(): void {
    this.unflushed = []
  }

  /** Takes back the recent commits, except for the oldest `keptShare` of them. */
  loseUnflushed(keptShare: number): void {
    const recent = this.unflushed.filter(({ atMs }) => this.clock.nowMs() - atMs < FLUSH_MS)
    for (const { undo } of recent.slice(Math.floor(keptShare * recent.length)).reverse()) rollBack(undo)
    this.flush()
  }

  private inTurn(transaction: Transaction, step: () => void): void {
    transaction.activeAtMs = this.clock.nowMs()
    if (transaction.state === 'running') step()
    else if (transaction.state === 'waiting') transaction.queued.push(step)
  }

  /** A transaction runs when no earlier one conflicts with it. */
  private startWaiting({ transactions }: Database): void {
    const isFree = (one: Transaction, at: number): boolean =>
      one.state === 'waiting' && !transactions.slice(0, at).some((earlier) => conflict(one, earlier))
    for (let next = transactions.find(isFree); next !== undefined; next = transactions.find(isFree)) {
      next.state = 'running'
      next.activeAtMs = this.clock.nowMs()
      for (const step of next.queued.splice(0)) this.inTurn(next, step)
    }
  }

  private watch(database: Database): void {
    const listWaiting = (): readonly Transaction[] => database.transactions.filter(({ state }) => state === 'waiting')
    if (database.isWatched || listWaiting().length === 0) return
    database.isWatched = true
    this.clock.after(INACTIVITY.checkEveryMs, () => {
      const isSilent = ({ state, activeAtMs }: Transaction): boolean =>
        state === 'running' && this.clock.nowMs() - activeAtMs >= INACTIVITY.maxMs
      const blockers = database.transactions.filter(
        (one) => isSilent(one) && listWaiting().some((other) => conflict(one, other)),
      )
      for (const blocker of blockers) this.abort(blocker, FAILURES.inactive)
      database.isWatched = false
      this.watch(database)
    })
  }

  private end(transaction: Transaction, failure: Failure | undefined): void {
    const { connection } = transaction
    const { transactions, connections } = connection.database
    transaction.state = 'ended'
    connection.page.send('the end of a transaction', () => transaction.onEnd!(failure))
    if (transactions.includes(transaction)) transactions.splice(transactions.indexOf(transaction), 1)
    if (failure !== undefined && transaction.mode === 'versionchange') connections.delete(connection)
    this.startWaiting(connection.database)
    this.onEnded(connection.database)
  }
}

function conflict(a: Transaction, b: Transaction): boolean {
  if (a.mode === 'versionchange' || b.mode === 'versionchange') return true
  return (a.mode === 'readwrite' || b.mode === 'readwrite') && a.scope.some((name) => b.scope.includes(name))
}

function attempt<Result>(
  operation: (undo: UndoLog) => Result,
  undo: UndoLog,
): { readonly result: Result } | { readonly failure: Failure } {
  const { length } = undo
  try {
    return { result: operation(undo) }
  } catch (error) {
    if (!(error instanceof ConstraintViolation)) throw error
    rollBack(undo, length)
    return { failure: { name: 'ConstraintError', message: error.message } }
  }
}
