/** The life of a transaction in its page. The page decides when to commit, so a frozen tab holds it, and a closed one loses it. */
import { TAB_STEPS } from '../../../../sim/faults/tab-faults.ts'
import { DOMStringList } from './classes.ts'
import type { Client } from './client.ts'
import { type Failure, refuseIf, toException } from './errors.ts'
import type * as protocol from './protocol.ts'
import type { Request } from './request.ts'
import { FAILURES } from './scheduler.ts'
import type { UndoLog } from './tables.ts'
import { type Backing, createErrorEvent, PathEvent, Target } from './targets.ts'
import { cloneForStore } from './values.ts'

export const DURABILITIES = ['default', 'strict', 'relaxed'] as const

/** The connection that a transaction belongs to. */
export interface Owner extends Target {
  readonly schema: protocol.Schema
  openStore(transaction: Transaction, schema: protocol.StoreSchema): Backing
  transactionEnding(transaction: Transaction): void
  closeIfIdle(): void
}

const REQUEST_ABORTED = {
  name: 'AbortError',
  message: 'The transaction was aborted, so the request cannot be fulfilled.',
}

export class Transaction extends Target {
  readonly client: Client
  readonly db: Owner
  readonly remote: protocol.Transaction
  readonly durability: (typeof DURABILITIES)[number]
  /** The one object that it has for each store and index. */
  readonly handles = new Map<protocol.StoreSchema | protocol.IndexSchema, Backing>()
  /** Takes back the changes of an upgrade to the page's copy of the schema. */
  readonly revert: UndoLog = []
  error: DOMException | null = null
  isAborted = false
  addsData = false
  onFinished: (() => void) | undefined
  private currentPhase!: 'active' | 'inactive' | 'committing' | 'finished'
  private readonly pending = new Set<Request>()
  private handledErrors = 0
  private hasWritten = false
  /** The last event waits for both the browser and the error events of the requests. */
  private readonly awaits = { browser: true, requests: false }

  constructor(client: Client, db: Owner, remote: protocol.Transaction, durability: Transaction['durability']) {
    super()
    this.client = client
    this.db = db
    this.remote = remote
    this.durability = durability
    this.phase = 'active'
    remote.onEnd = (failure) => this.endInBrowser(failure)
  }

  get mode(): protocol.Mode {
    return this.remote.mode
  }

  get objectStoreNames(): DOMStringList {
    return new DOMStringList(this.mode === 'versionchange' ? this.db.schema.keys() : this.remote.scope)
  }

  objectStore(given: unknown): Backing {
    const name = String(given)
    const schema =
      this.mode === 'versionchange' || this.remote.scope.includes(name) ? this.db.schema.get(name) : undefined
    this.requireUnfinished()
    refuseIf(schema === undefined, 'NotFoundError', 'The specified object store was not found.')
    return this.handles.get(schema!) ?? this.db.openStore(this, schema!)
  }

  commit(): void {
    refuseIf(this.phase !== 'active', 'InvalidStateError', 'The transaction is not active.')
    this.sendCommit()
  }

  abort(): void {
    refuseIf(this.phase === 'committing', 'InvalidStateError', 'The transaction is committing.')
    this.requireUnfinished()
    this.abortWith(null)
  }

  requireActive(): void {
    const state = this.phase === 'inactive' ? 'is not active' : 'has finished'
    refuseIf(this.phase !== 'active', 'TransactionInactiveError', `The transaction ${state}.`)
  }

  requireUnfinished(): void {
    refuseIf(this.phase === 'finished', 'InvalidStateError', 'The transaction has finished.')
  }

  requireWritable(): void {
    refuseIf(this.mode === 'readonly', 'ReadOnlyError', 'The transaction is read-only.')
  }

  requireUpgrade(): void {
    refuseIf(
      this.mode !== 'versionchange',
      'InvalidStateError',
      'The database is not running a version change transaction.',
    )
  }

  /** Getters run during the clone, and must find the transaction inactive. */
  clone(value: unknown): unknown {
    this.phase = 'inactive'
    try {
      return cloneForStore(value)
    } finally {
      if (this.phase === 'inactive') this.phase = 'active'
    }
  }

  noteWrite(title: string, preview: () => string): void {
    this.client.pipes.trace(title, preview)
    if (!this.hasWritten) this.client.pipes.reach(TAB_STEPS.firstWrite)
    this.hasWritten = true
  }

  /** `operation` runs in the browser, and `convert` in the page. */
  send<Result>(request: Request, operation: (undo: UndoLog) => Result, convert: (result: Result) => unknown): Request {
    const { client } = this
    const answer = (outcome: { readonly result: Result } | { readonly failure: Failure }): void => {
      if (this.phase === 'finished') return
      const error = 'failure' in outcome ? client.toException(outcome.failure) : null
      this.pending.delete(request)
      if (error !== null) this.handledErrors++
      request.finish('result' in outcome ? convert(outcome.result) : undefined, error)
      this.dispatchActive(
        error === null ? new PathEvent('success') : createErrorEvent(),
        [request, this, this.db],
        error,
      )
    }
    request.readyState = 'pending'
    this.pending.add(request)
    client.call(() => client.databases.transactions.request(this.remote, operation, answer))
    return request
  }

  /** The transaction is active while the event's listeners and their promise callbacks run. */
  dispatchActive(event: PathEvent, path: readonly Target[], error: DOMException | null = null): void {
    if (this.phase === 'inactive') this.phase = 'active'
    const hasThrown = this.client.dispatch(event, path)
    if (this.phase !== 'active') return
    if (hasThrown) this.abortWith(toException({ name: 'AbortError', message: 'Uncaught exception in event handler.' }))
    else if (error !== null && !event.defaultPrevented) this.abortWith(error)
    else this.deactivate()
  }

  deactivate(): void {
    if (this.phase !== 'active') return
    this.phase = 'inactive'
    if (this.pending.size === 0) this.sendCommit()
  }

  private get phase(): Transaction['currentPhase'] {
    return this.currentPhase
  }

  private set phase(phase: Transaction['currentPhase']) {
    this.currentPhase = phase
    if (phase === 'active') this.client.active.add(this)
    else this.client.active.delete(this)
  }

  private sendCommit(): void {
    const { client, handledErrors, addsData } = this
    const request = { handledErrors, addsData, isStrict: this.durability === 'strict', schema: this.db.schema }
    this.phase = 'committing'
    client.call(() => client.databases.transactions.commit(this.remote, request))
  }

  private abortWith(error: DOMException | null, failure?: Failure): void {
    const { client, remote } = this
    this.phase = 'finished'
    this.error = error
    this.isAborted = true
    client.pipes.trace(
      'aborts a transaction',
      () => `${remote.scope.join(', ')}: ${error?.name ?? 'abort()'}`,
      remote.source,
    )
    for (const step of this.revert.splice(0).reverse()) step()
    for (const request of this.pending)
      client.send('an IndexedDB error', () => {
        request.finish(undefined, client.toException({ ...failure, ...REQUEST_ABORTED }))
        client.dispatch(createErrorEvent(), [request, this, this.db])
      })
    if (failure === undefined) client.call(() => client.databases.transactions.abort(remote, FAILURES.aborted))
    this.awaits.requests = true
    client.send('an IndexedDB error', () => {
      this.awaits.requests = false
      if (failure?.isFault === true) client.pipes.noteStorageFailure()
      this.finishIfReady()
    })
  }

  private endInBrowser(failure: Failure | undefined): void {
    this.awaits.browser = false
    if (failure !== undefined && !this.isAborted) this.abortWith(this.client.toException(failure), failure)
    this.finishIfReady()
  }

  private finishIfReady(): void {
    if (this.awaits.browser || this.awaits.requests) return
    this.phase = 'finished'
    this.db.transactionEnding(this)
    this.client.dispatch(this.isAborted ? new PathEvent('abort', { bubbles: true }) : new PathEvent('complete'), [
      this,
      this.db,
    ])
    this.onFinished?.()
    this.db.closeIfIdle()
  }
}
