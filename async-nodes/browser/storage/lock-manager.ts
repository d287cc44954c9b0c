import { TAB_STEPS } from '../../../sim/faults/tab-faults.ts'
import type { LockInfo, LockRequest, LockSnapshot, LockTable } from './lock-table.ts'
import type { PagePipes } from '../pipes.ts'

type Callback = (lock: Lock | null) => unknown

interface LockCall extends Pick<LockRequest, 'name' | 'mode' | 'ifAvailable' | 'steal'> {
  readonly signal: AbortSignal | undefined
  readonly callback: Callback
}

export class Lock {
  readonly name: string
  readonly mode: LockInfo['mode']

  constructor({ name, mode }: LockCall) {
    this.name = name
    this.mode = mode
  }
}

/** The `navigator.locks` of one page. */
export class LockManager {
  readonly #page: PagePipes
  readonly #table: LockTable

  constructor(page: PagePipes, table: LockTable) {
    this.#page = page
    this.#table = table
  }

  request(...items: unknown[]): Promise<unknown> {
    this.#page.host.guard()
    return new Promise((resolve, reject) => this.#send(parseCall(items), resolve, reject))
  }

  query(): Promise<LockSnapshot> {
    const page = this.#page
    page.host.guard()
    return new Promise((resolve) =>
      page.toBrowser('locks', 'a query of the locks', () => {
        const snapshot = this.#table.snapshot()
        page.toPage('locks', 'the answer to a query of the locks', () => resolve(snapshot))
      }),
    )
  }

  #send(call: LockCall, resolve: (value: unknown) => void, reject: (reason: unknown) => void): void {
    const page = this.#page
    const { name, signal, callback } = call
    const quoted = (): string => JSON.stringify(name)
    const source = page.trace(call.steal ? 'steals the lock' : `requests the ${call.mode} lock`, quoted)
    const release = (title: string): void => {
      page.trace(title, quoted, source)
      page.toBrowser('locks', 'the release of a lock', () => this.#table.remove((other) => other === request))
    }
    const abort = (): void => {
      release('stops waiting for the lock')
      reject(signal!.reason)
    }
    const answer = (isGranted: boolean): void => {
      if (signal?.aborted === true) return
      signal?.removeEventListener('abort', abort)
      page.trace(isGranted ? 'gets the lock' : 'does not get the lock', quoted, source)
      if (isGranted) page.reach(TAB_STEPS.grant)
      const result = new Promise((settle) => settle(callback(isGranted ? new Lock(call) : null)))
      result.finally(() => isGranted && release('releases the lock')).then(resolve, reject)
    }
    const lose = (): void => {
      page.trace('loses the stolen lock', quoted, source)
      reject(new DOMException("Lock broken by another request with the 'steal' option.", 'AbortError'))
    }
    const request: LockRequest = { ...call, page, clientId: `${page.host.id}.${page.kernel.incarnation}`, answer, lose }
    signal?.addEventListener('abort', abort)
    page.toBrowser('locks', 'a request for a lock', () => this.#table.request(request))
  }
}

/** Validates the arguments of `request` in the order of the specification. */
function parseCall(items: readonly unknown[]): LockCall {
  const [options, callback] = items.length > 2 ? [items[1] ?? {}, items[2]] : [{}, items[1]]
  if (typeof callback !== 'function') throw new TypeError('The callback of a lock must be a function.')
  if (typeof options !== 'object') throw new TypeError('The options of a lock must be an object.')
  const { mode = 'exclusive', ifAvailable = false, steal = false, signal } = options as Partial<LockCall>
  if (mode !== 'exclusive' && mode !== 'shared') throw new TypeError('The mode must be "exclusive" or "shared".')
  // A page has its own class of signals.
  if (signal !== undefined && Object.prototype.toString.call(signal) !== '[object AbortSignal]')
    throw new TypeError('The signal must be an AbortSignal.')
  const name = String(items[0])
  const unsupported = (message: string): Error => new DOMException(message, 'NotSupportedError')
  if (name.startsWith('-')) throw unsupported('The name of a lock cannot start with "-".')
  if (steal && (ifAvailable || mode === 'shared')) throw unsupported('"steal" excludes "ifAvailable" and shared locks.')
  if (signal !== undefined && (steal || ifAvailable)) throw unsupported('"signal" excludes "steal" and "ifAvailable".')
  signal?.throwIfAborted()
  return { name, mode, ifAvailable, steal, signal, callback: callback as Callback }
}
