import type { Operation } from '../history.ts'

/** Whether an event is an invocation, or which outcome it reports. */
export type EventType = 'invoke' | 'ok' | 'fail' | 'info'

/** An invocation as written in a history file, before a model interprets it. */
export interface RecordedCall {
  /** The name of the operation: `read`, `append`, `txn`. */
  readonly f: string
  /** The key, if the file gives it separately. */
  readonly key?: unknown
  /** The argument, or null. */
  readonly value: unknown
  /** The complete input, if the file gives it as one value. `f`, `key` and `value` are then derived from it. */
  readonly input?: unknown
}

/** A parsed operation. `output` and `reason` hold the value and error of its completion, for any outcome. */
export type RecordedOperation = Operation<RecordedCall, unknown> & {
  /** An unknown field, such as `result`, that seems to hold the result because the line has no other. */
  strayResult?: string | undefined
  /** The line of that field, if the completion is an event of its own. */
  strayResultLine?: number | undefined
}

/** A parsed history file. */
export interface Recording {
  /** The operations, in invocation order. */
  readonly operations: readonly RecordedOperation[]
  /** The line on which each operation was invoked, starting at 1. */
  readonly lines: readonly number[]
  /** False if the file has no timestamps. Event numbers are then used as milliseconds. */
  readonly timed: boolean
  /** True for Jepsen's own formats, in which the `:ok` line of a write has the value that was written. */
  readonly completesArguments?: boolean
}

/** One invocation or completion in a history file. */
export interface RecordedEvent {
  readonly line: number
  readonly type: EventType
  readonly process: string
  /** For a completion, its result and operation name. The name is "" if the file omits it. */
  readonly call: RecordedCall
  readonly timeMs: number | undefined
  readonly error: string | undefined
  /** Marks a `fail` whose result should be checked. See {@link Operation}. */
  readonly observed?: boolean | undefined
  readonly strayResult?: string | undefined
}

/** A streaming parser that accepts chunks split at any point. Both methods throw a FormatError on invalid input. */
export interface HistoryParser {
  push(text: string): void
  /** Call once, after the last chunk. */
  end(): Recording
}
