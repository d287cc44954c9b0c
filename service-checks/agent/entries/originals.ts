/** The requests of the tests. Each runs untouched, and only its start and its response wait for the observer. */
import type { CapturedRequest, CopyOrder, HttpResponse } from '../protocol.ts'
import { type Origin, origins } from '../state.ts'

/** Sends a copy of a request to the application that got the original. */
export type Repeat = (order: CopyOrder) => Promise<HttpResponse>

export type Answer = Omit<CapturedRequest, 'id' | 'app' | 'pattern'>

/** How tRPC turns a value into what it sends as JSON. */
export type Transformer = Readonly<Record<'input' | 'output', { serialize(value: unknown): unknown }>>

export interface RouteContext {
  readonly params?: unknown
}

/** How a request has reached its application. */
export type Entry =
  | { readonly kind: 'socket'; readonly clientPort: number | undefined; readonly serverPort: number | undefined }
  | { readonly kind: 'inject' }
  /** `context` is the second argument of a Next.js route handler. Hono has none. */
  | {
      readonly kind: 'handler'
      readonly host: string
      readonly isImitation: boolean
      readonly context: RouteContext | undefined
    }
  | { readonly kind: 'procedure'; readonly input: unknown; readonly transformer: Transformer | undefined }

/** The command for which requests are caught: `petrel test` or `petrel record`. */
export interface Observer {
  isActive(): boolean
  /** Returns a promise if the request must wait. */
  began(original: Original): Promise<void> | undefined
  /** Resolves when the test may have the response. */
  answered(original: Original, answer: Answer): Promise<void>
  /** A response that `answered` was told is a stream has come to its end. */
  streamEnded?(original: Original, answer: Answer): void
  /** An application is about to refuse all further requests. Returns a promise if that must wait. */
  closing?(): Promise<void> | undefined
  upgraded(path: string): void
}

/** Set by `captureRequests`, before any request can arrive. */
export let observer: Observer

const appIds = new WeakMap<object, number>()
let lastId = 0

export function setObserver(given: Observer): void {
  observer = given
}

/** A request within another one, such as that of an adapter to its framework, is a part of that one. */
export function isNewRequest(): boolean {
  return observer.isActive() && origins.getStore()?.isTrial !== true && origins.getStore()?.isOver !== false
}

export class Original implements Origin {
  readonly id = ++lastId
  readonly isTrial = false
  readonly implementations: Origin['implementations'] = new Map()
  readonly app: number
  readonly entry: Entry
  readonly repeat: Repeat
  isOver = false
  usesLastingPool: boolean | undefined
  pattern: string | undefined
  /** The pattern as Express has it, without the prefix of its router. */
  routerPattern: string | undefined
  declaredRoutes: Origin['declaredRoutes']
  onMockCall: Origin['onMockCall']

  constructor(app: object, entry: Entry, repeat: Repeat) {
    if (!appIds.has(app)) appIds.set(app, this.id)
    this.app = appIds.get(app)!
    this.entry = entry
    this.repeat = repeat
  }

  /** The result becomes a promise only if the observer makes the request wait. */
  start<Result>(work: () => Result): Result | Promise<Result> {
    const admission = observer.began(this)
    return admission === undefined ? this.run(work) : admission.then(() => this.run(work))
  }

  run<Result>(work: () => Result): Result {
    return origins.run(this, work)
  }

  /** Resolves when the test may have the response. */
  async answered(answer: Answer): Promise<void> {
    await observer.answered(this, answer)
    this.isOver = true
  }
}
