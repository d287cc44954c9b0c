import { realLimitMs, within } from '../../external/host.ts'
import { message } from '../codec.ts'
import type { Backend } from './backend.ts'
import { type ClientSocket, Disconnected, type Steps } from './client-socket.ts'
import type { Login } from './login.ts'
import { bodyOf, isNotice, namedQueries, noticeFields, simpleQuery, SYNC, typeOf } from './messages.ts'
import { LOCK_CLASS, NOTICES } from './substitutes.ts'

export interface LockWait {
  /** As in pg_locks. */
  readonly type: string
  /** Tells apart the locks of one type. */
  readonly target: string
  readonly sinceUs: number
  blockers: readonly Runner[]
  hasLookedForDeadlock: boolean
}

/** Lets the engine wait until a backend has answered, or has begun to sleep. */
export class Progress {
  /** How many requests backends have been given. */
  requests = 0
  notify: () => void = () => {}

  /** Returns false if nothing happens in that much real time. */
  async within(limitMs: number): Promise<boolean> {
    return (await within(limitMs, new Promise<true>((resolve) => (this.notify = () => resolve(true))))) ?? false
  }
}

/** The reply to this Close marks the end of the replies to messages without a Sync. */
const BARRIER = [message('C', 'S_petrel\0'), message('H')]
/** The server answers these with ReadyForQuery. */
const FINAL_TYPES = 'QFScf'
const QUERY_CANCELED = '57014'
/** Aborts the transaction in place of a statement that fails before it reaches the server. */
const FAILING_QUERY = simpleQuery("DO 'BEGIN RAISE query_canceled; END'")

/** Runs the requests of one session on its backend, and knows what they are waiting for. */
export class Runner {
  readonly socket: ClientSocket
  readonly backend: Backend
  wait: LockWait | undefined
  /** The wait of a request that has been withdrawn. If it meets the same lock again, its timers continue. */
  earlierWait: LockWait | undefined
  sleepsUntilUs: number | undefined
  /** The error with which the present request is to fail. */
  failure: Buffer | undefined
  canWithdraw = false
  /** The server has executed messages that no Sync has followed yet. */
  isMidBatch = false
  /** Orders the requests of all sessions. */
  requestNumber = 0
  /** Grows whenever the session may have released a lock. */
  finished = 0
  readonly notifications: Buffer[] = []
  private readonly control: Backend
  private readonly writtenIds: Set<string>
  private readonly progress: Progress
  private readonly nowUs: () => number

  constructor(socket: ClientSocket, { backend, database }: Login, progress: Progress, nowUs: () => number) {
    this.socket = socket
    this.backend = backend
    this.control = database.control
    this.writtenIds = database.writtenIds
    this.progress = progress
    this.nowUs = nowUs
  }

  /** Whether its backend is computing, or waits for a lock. */
  get isActive(): boolean {
    return this.backend.isBusy && this.sleepsUntilUs === undefined
  }

  /**
   * Runs the engine's `own` statements and then the messages, and returns the replies to the messages. If `canWithdraw`,
   * the engine may take the request out of a lock's queue. It is then sent again when a holder has moved on.
   */
  async *run(own: readonly string[], messages: readonly Buffer[], canWithdraw = false): Steps<readonly Buffer[]> {
    const needsSavepoint = canWithdraw && this.backend.status === 'in transaction'
    for (;;) {
      this.canWithdraw = canWithdraw
      const replies = yield* this.exchange(
        needsSavepoint ? [...own, 'SAVEPOINT _petrel'] : own,
        this.failure === undefined ? messages : [FAILING_QUERY],
      )
      const isWithdrawn = canWithdraw && !this.canWithdraw
      this.canWithdraw = false
      if (!isWithdrawn) return this.finish(replies)
      const names = messages.filter((one) => typeOf(one) === 'P').map((parse) => bodyOf(parse).string())
      const undo = needsSavepoint ? ['ROLLBACK TO _petrel', 'RELEASE _petrel'] : ['ROLLBACK']
      yield* this.exchange([], [...names.map((name) => message('C', `S${name}\0`)), ...namedQueries(undo)])
      this.wait = this.earlierWait!
      const holders = this.wait.blockers.map((runner) => ({ runner, finished: runner.finished, wait: runner.wait }))
      yield () =>
        this.failure !== undefined ||
        holders.some(({ runner, finished, wait }) => runner.finished !== finished || (runner.wait ?? wait) !== wait)
      this.wait = undefined
    }
  }

  async withdraw(): Promise<void> {
    this.canWithdraw = false
    this.earlierWait = this.wait
    await this.interrupt()
  }

  async fail(error: Buffer): Promise<void> {
    this.failure = error
    await this.interrupt()
  }

  async wake(): Promise<void> {
    this.sleepsUntilUs = undefined
    this.progress.requests++
    await this.control.query(`SELECT pg_cancel_backend(${this.backend.pid})`)
  }

  private async interrupt(): Promise<void> {
    const { pid, isBusy } = this.backend
    this.wait = undefined
    this.sleepsUntilUs = undefined
    if (!isBusy) return
    this.progress.requests++
    await this.control.query(`SELECT pg_advisory_lock(${LOCK_CLASS}, ${pid}), pg_cancel_backend(${pid})`)
    // Until the signal takes effect, the backend still looks blocked.
    while (this.isActive)
      if (!(await this.progress.within(realLimitMs({}))))
        throw new Error('a statement continues although it was cancelled')
    await this.control.query('SELECT pg_advisory_unlock_all()')
  }

  private finish(replies: readonly Buffer[]): readonly Buffer[] {
    const { failure } = this
    this.failure = undefined
    this.earlierWait = undefined
    this.finished++
    if (failure === undefined) return replies
    return replies.map((reply) =>
      typeOf(reply) === 'E' && noticeFields(reply)['C'] === QUERY_CANCELED ? failure : reply,
    )
  }

  private async *exchange(own: readonly string[], messages: readonly Buffer[]): Steps<readonly Buffer[]> {
    const { backend, progress } = this
    const isOpen = !FINAL_TYPES.includes(typeOf(messages.at(-1)))
    const isNewStatement = 'QP'.includes(typeOf(messages[0]))
    const prefix = own.length === 0 ? [] : isNewStatement ? [simpleQuery(own.join(';'))] : namedQueries(own)
    const replies: Buffer[] = []
    let isInPrefix = prefix.length > 0
    let closesLeft = messages.filter((one) => typeOf(one) === 'C').length
    const read = (reply: Buffer): boolean => {
      const type = typeOf(reply)
      if (type === 'A') this.notifications.push(reply)
      else if (isInPrefix) isInPrefix = type !== 'Z'
      else if (isNotice(reply, NOTICES.sleeps)) this.sleep(Number(noticeFields(reply)['M']))
      else if (type === '3' && closesLeft-- === 0) return true
      else {
        replies.push(reply)
        // Noted at once, because the request may never finish.
        if (isNotice(reply, NOTICES.wrote)) this.writtenIds.add(String(Number.parseInt(noticeFields(reply)['M']!)))
        // An error is sent before the locks are released, and makes the server skip the barrier.
        if (isOpen && type === 'E') backend.write(SYNC)
        return type === 'Z' || type === 'G'
      }
      return false
    }
    this.requestNumber = ++progress.requests
    backend.send([...prefix, ...messages, ...(isOpen ? BARRIER : [])], read, () => progress.notify())
    yield () => !backend.isBusy
    this.wait = undefined
    this.sleepsUntilUs = undefined
    this.isMidBatch = typeOf(replies.at(-1)) !== 'Z'
    if (!backend.isClosed) return replies
    const error = replies.find((reply) => typeOf(reply) === 'E')
    // Only a violation of the protocol is the client's doing.
    if (error === undefined || noticeFields(error)['C'] !== '08P01')
      throw new Error('the PostgreSQL server closed a connection')
    this.socket.output.push(error)
    throw new Disconnected()
  }

  private sleep(seconds: number): void {
    this.wait = undefined
    this.sleepsUntilUs = this.nowUs() + Math.max(0, Math.round(seconds * 1e6) || 0)
    this.progress.notify()
  }
}
