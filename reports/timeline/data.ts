import type { History, Operation } from '../../checks/history.ts'
import type { Violation } from '../../checks/verdict.ts'
import type { CheckedFile } from '../check/check-document.ts'
import { fileRemarks, type Remark, repairRemarks } from '../check/remarks.ts'
import { dataWords } from '../text/data.ts'
import { duration, plural } from '../text/words.ts'

/** Operations in columnar form: each array has one entry per operation, in invocation order. */
export interface TimelineColumns {
  /** Indexes into `processes` and `keys`, with -1 for no key. */
  readonly process: readonly number[]
  readonly key: readonly number[]
  /** Milliseconds; null if it never returned. */
  readonly from: readonly number[]
  readonly to: readonly (number | null)[]
  /** Event numbers, usually line numbers, that break ties in time. 0 if there are none. */
  readonly fromEvent: readonly number[]
  readonly toEvent: readonly number[]
  readonly outcome: readonly Operation['outcome'][]
  readonly words: readonly string[]
}

export interface TimelineViolation {
  readonly property: string
  readonly summary: string
  readonly because: readonly string[]
  /** The rows of the conflicting operations, T1 first. */
  readonly core: readonly number[]
  /** The row of the operation that fits into no valid order, or -1. */
  readonly stuck: number
  readonly attempts: readonly { readonly order: readonly number[]; readonly state: string }[]
  readonly remarks: readonly Remark[]
}

export interface TimelineFile {
  readonly name: string
  readonly model: string
  readonly verdict: string
  readonly about: string
  readonly timed: boolean
  readonly processes: readonly string[]
  readonly keys: readonly string[]
  readonly operations: TimelineColumns
  readonly violations: readonly TimelineViolation[]
  /** The valid orders found, as lists of rows. */
  readonly orders: readonly (readonly number[])[]
  readonly remarks: readonly Remark[]
}

/** What the page shows of a file. */
export function timelineFile(file: CheckedFile): TimelineFile {
  const { name, subject, verdict, history, timed, wallMs } = file
  const rowOf = new Map(history.map(({ id }, row) => [id, row]))
  const rows = (ids: readonly number[]) => ids.flatMap((id) => rowOf.get(id) ?? [])
  const figures = [plural(history.length, 'operation'), plural(verdict.steps, 'step'), duration(wallMs)]
  const violations = verdict.verdict === 'violated' ? verdict.violations : []
  return {
    name,
    model: subject.name,
    verdict: verdict.verdict,
    about: figures.join(', '),
    timed,
    ...timelineColumns(history, (operation) => wordsOf(operation, file)),
    violations: violations.map((violation, index) =>
      violationOf(violation, rows, index === 0 ? repairRemarks(file) : []),
    ),
    remarks: fileRemarks(file),
    orders: verdict.verdict === 'ok' ? (verdict.orders ?? []).map(({ order }) => rows(order)) : [],
  }
}

/** Converts a history to the timeline's columnar form. */
export function timelineColumns(
  history: History,
  describe: (operation: Operation) => string,
): Pick<TimelineFile, 'operations' | 'processes' | 'keys'> {
  const processes = new Numbering()
  const keys = new Numbering()
  const operations: TimelineColumns = {
    process: history.map(({ process }) => processes.of(process)),
    key: history.map(({ input }) => keyOf(input, keys)),
    from: history.map(({ invokedAtMs }) => invokedAtMs),
    to: history.map(({ returnedAtMs }) => (Number.isFinite(returnedAtMs) ? returnedAtMs : null)),
    fromEvent: history.map(({ invokedAtEvent = 0 }) => invokedAtEvent),
    toEvent: history.map(({ returnedAtEvent = 0 }) => returnedAtEvent),
    outcome: history.map(({ outcome }) => outcome),
    words: history.map(describe),
  }
  return { operations, processes: processes.names, keys: keys.names }
}

function violationOf(
  violation: Violation,
  rows: (ids: readonly number[]) => number[],
  remarks: readonly Remark[],
): TimelineViolation {
  const { property, summary, because, operations, blocked, attempts = [] } = violation
  return {
    property,
    summary,
    because,
    remarks,
    core: rows(operations),
    stuck: blocked === undefined ? -1 : (rows([blocked])[0] ?? -1),
    attempts: attempts.map(({ order, state }) => ({ order: rows(order), state: dataWords(state) })),
  }
}

function wordsOf(operation: Operation, { subject }: CheckedFile): string {
  const { input, output, outcome, observed, reason } = operation
  const hasOutput = outcome === 'ok' || observed === true
  const why = reason === undefined ? '' : ` (${reason})`
  return `${subject.describe(input, hasOutput ? (output ?? null) : undefined)}${why}`
}

function keyOf(input: unknown, keys: Numbering): number {
  const key = typeof input === 'object' && input !== null ? (input as { readonly key?: unknown }).key : undefined
  return typeof key === 'string' ? keys.of(key) : -1
}

/** Assigns ids to names in order of first appearance. */
export class Numbering {
  readonly names: string[] = []
  private readonly numbers = new Map<string, number>()

  of(name: string): number {
    let number = this.numbers.get(name)
    if (number === undefined) {
      number = this.names.length
      this.numbers.set(name, number)
      this.names.push(name)
    }
    return number
  }
}
