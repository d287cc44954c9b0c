import type { History, Operation } from '../history.ts'

export interface RecorderOptions {
  /**
   * Returns the time in milliseconds, such as `() => performance.now()`. Backward jumps are ignored. Without it, only
   * the order of events is recorded.
   */
  readonly now?: (() => number) | undefined
  /** Called immediately with each JSONL line, without its line break. Use it to stream to a file. */
  readonly onLine?: ((line: string) => void) | undefined
}

/** A pending operation. Complete it at most once. If it is never completed, its outcome is unknown, as with `info`. */
export interface RecordedEnd<Output> {
  /** Records that the operation took effect and returned `output`. */
  ok(output?: Output): void
  /**
   * Records that the operation had no effect. Pass `observed` if its result should be checked, as for a failed
   * compare-and-set.
   */
  fail(reason?: string, told?: { readonly observed: Output }): void
  /** Records an unknown outcome, such as a timeout or a broken connection. */
  info(reason?: string): void
}

export interface Recorder<Input, Output> {
  /** Call this just before sending the request. A process can have only one pending operation. */
  invoke(process: string, input: Input): RecordedEnd<Output>
  /** The history so far, for `check`. */
  readonly history: History<Input, Output>
  /** Returns the history as JSONL, for `petrel check`. */
  jsonl(): string
}

/**
 * Records the operations of clients as a history, for `check` or for a file:
 *
 *     const recorder = recordHistory<KvInput, unknown>({ now: () => performance.now() })
 *     const call = recorder.invoke('client-1', { action: 'get', key: 'x' })
 *     call.ok(await client.get('x'))
 *     check(recorder.history, kv)
 */
export function recordHistory<Input = unknown, Output = unknown>(
  options: RecorderOptions = {},
): Recorder<Input, Output> {
  const operations: Operation<Input, Output>[] = []
  const pending = new Set<string>()
  const lines: string[] = []
  let events = 0
  let lastMs = -Infinity
  const emit = (line: object): void => {
    const text = JSON.stringify(line, jsonValue)
    lines.push(text)
    options.onLine?.(text)
  }
  const tick = (): { readonly event: number; readonly atMs: number; readonly time: { readonly time?: number } } => {
    events++
    // A wall clock can jump backwards.
    const now = options.now && (lastMs = Math.max(lastMs, options.now()))
    return { event: events, atMs: now ?? events, time: now === undefined ? {} : { time: now } }
  }
  return {
    get history() {
      return operations
    },
    jsonl: () => lines.map((line) => `${line}\n`).join(''),
    invoke: (process, input) => {
      if (pending.has(process)) {
        throw new RangeError(
          `Process ${process} already has a pending operation. Complete it first, or use a different process.`,
        )
      }
      pending.add(process)
      const { event, atMs, time } = tick()
      const operation: Operation<Input, Output> = {
        id: operations.length,
        process,
        input,
        invokedAtMs: atMs,
        returnedAtMs: Infinity,
        outcome: 'info',
        invokedAtEvent: event,
      }
      operations.push(operation)
      emit({ type: 'invoke', process, input, ...time })
      return new OpenCall(operation, (type, details) => {
        pending.delete(process)
        const end = tick()
        operation.outcome = type
        operation.returnedAtMs = end.atMs
        operation.returnedAtEvent = end.event
        emit({ type, process, ...details, ...end.time })
      })
    },
  }
}

type Finish = (type: Operation['outcome'], details: object) => void

class OpenCall<Output> implements RecordedEnd<Output> {
  private readonly operation: Operation<unknown, Output>
  private readonly finish: Finish
  private ended = false

  constructor(operation: Operation<any, Output>, finish: Finish) {
    this.operation = operation
    this.finish = finish
  }

  ok(output?: Output): void {
    this.end('ok', output === undefined ? {} : { output })
    this.operation.output = output
  }

  fail(reason?: string, told?: { readonly observed: Output }): void {
    this.end('fail', { ...(told && { observed: true, output: told.observed }), ...(reason && { error: reason }) })
    this.operation.reason = reason
    if (told === undefined) return
    this.operation.observed = true
    this.operation.output = told.observed
  }

  info(reason?: string): void {
    this.end('info', reason ? { error: reason } : {})
    this.operation.reason = reason
  }

  private end(type: Operation['outcome'], details: object): void {
    if (this.ended) throw new RangeError(`The operation of process ${this.operation.process} has already completed.`)
    this.ended = true
    this.finish(type, details)
  }
}

/** A JSON replacer that writes Sets and Maps as arrays, and bigints as strings. */
function jsonValue(_name: string, value: unknown): unknown {
  if (value instanceof Set || value instanceof Map) return [...value]
  return typeof value === 'bigint' ? String(value) : value
}
