import type { HistoryRecorder, PlainData } from '../../../sim/machine/machine.ts'
import { hasAnswer, type Operation } from '../../../checks/history.ts'

/** A client operation during model checking. */
export interface SmallOperation extends Operation {
  readonly node: number
  /** Whether the operation is still pending. */
  readonly open: boolean
  /** The ids of the operations that had a result before its invocation. Checkers need no other timing information. */
  readonly before: readonly number[]
}

/** An immutable client history. Its logical clock counts invocations and returns, so times convey only order. */
export interface SmallHistory {
  readonly operations: readonly SmallOperation[]
  readonly clock: number
}

export const EMPTY_HISTORY: SmallHistory = { operations: [], clock: 0 }

/** Extends the history during one handler call. */
export class HistoryDraft implements HistoryRecorder {
  history: SmallHistory
  /** True once an operation ended with a result: only then can the history have become wrong. */
  returned = false
  private readonly node: number
  private readonly id: string

  constructor(history: SmallHistory, node: number, id: string) {
    this.history = history
    this.node = node
    this.id = id
  }

  begun(operation: number): boolean {
    return this.history.operations.some(({ id }) => id === operation)
  }

  invoke(operation: number, input: PlainData): void {
    if (this.begun(operation)) throw new Error(`operation ${operation} was invoked twice`)
    const { operations, clock } = this.history
    // After an unknown outcome the client continues as a new process, since each may have only one pending operation.
    const unknown = operations.filter(({ node, open, outcome }) => node === this.node && !open && outcome === 'info')
    const record: SmallOperation = {
      id: operation,
      process: unknown.length === 0 ? this.id : `${this.id}/${unknown.length + 1}`,
      input,
      invokedAtMs: clock,
      invokedAtEvent: clock,
      returnedAtMs: Infinity,
      outcome: 'info',
      node: this.node,
      open: true,
      before: operations.flatMap((earlier) => (hasAnswer(earlier) ? [earlier.id] : [])).sort((a, b) => a - b),
    }
    this.history = { operations: [...operations, record], clock: clock + 1 }
  }

  ok(operation: number, output: PlainData): void {
    this.returned = true
    this.end(operation, { outcome: 'ok', output })
  }

  fail(operation: number, reason?: string, result?: { readonly observed: PlainData }): void {
    if (result === undefined) return this.end(operation, { outcome: 'fail', reason })
    this.returned = true
    this.end(operation, { outcome: 'fail', reason, observed: true, output: result.observed })
  }

  info(operation: number, reason?: string): void {
    this.end(operation, { outcome: 'info', reason })
  }

  private end(operation: number, how: Pick<SmallOperation, 'outcome' | 'output' | 'observed' | 'reason'>): void {
    const { operations, clock } = this.history
    if (!operations.some(({ id, open }) => id === operation && open))
      throw new Error(`operation ${operation} ended as ${how.outcome}, but it is not under way`)
    const returnedAtMs = how.outcome === 'info' ? Infinity : clock
    this.history = {
      operations: operations.map((record) =>
        record.id === operation ? { ...record, ...how, open: false, returnedAtMs, returnedAtEvent: clock } : record,
      ),
      clock: clock + 1,
    }
  }
}

/** Ends the pending operations of a crashed client with an unknown outcome. */
export function afterCrash(history: SmallHistory, node: number): SmallHistory {
  if (!history.operations.some((record) => record.node === node && record.open)) return history
  return {
    ...history,
    operations: history.operations.map((record) =>
      record.node === node && record.open ? { ...record, open: false, reason: 'the client crashed' } : record,
    ),
  }
}

/** A canonical form of the history, with only the operations and their precedence order. */
export function canonicalHistory({ operations }: SmallHistory): readonly unknown[] {
  return [...operations]
    .sort((left, right) => left.id - right.id)
    .map(({ id, process, input, outcome, output, open, before }) => [id, process, input, outcome, output, open, before])
}
