import type { HistoryFormat } from '../../checks/formats/parse.ts'
import type { Subject } from '../../checks/formats/subjects/subject.ts'
import type { History } from '../../checks/history.ts'
import type { TransactionVerdict } from '../../checks/transactions/check-transactions.ts'
import type { Repair, Verdict, VerdictName } from '../../checks/verdict.ts'

/** A history file and its verdict. */
export interface CheckedFile {
  readonly name: string
  readonly subject: Subject
  readonly format: HistoryFormat
  /** False if the file has no times. */
  readonly timed: boolean
  readonly history: History
  readonly verdict: Verdict
  /** The time spent checking, excluding parsing. */
  readonly wallMs: number
  /** The single changes that would remove the first violation. */
  readonly repairs?: readonly Repair[] | undefined
  readonly ignoredResults?: IgnoredResults | undefined
  /** The value of `--initial` with which the history would pass. */
  readonly passingInitial?: string | undefined
}

/** The results in a file that its model does not check. */
export interface IgnoredResults {
  readonly count: number
  readonly actions: readonly string[]
  readonly firstLine: number
  /** True if each of them is a value that an operation wrote. */
  readonly areData: boolean
  /** One of them that was written only under another key. */
  readonly foreignValue?: string | undefined
}

/** The JSON output of `petrel check`: totals, followed by each file with its evidence. */
export function checkDocument(checked: readonly CheckedFile[]) {
  const entries = checked.map(fileEntry)
  const sum = (field: 'operations' | 'steps' | 'wallMs') => entries.reduce((total, entry) => total + entry[field], 0)
  const core = checked.length === 1 ? entries[0]!.core : undefined
  return {
    schema: 1,
    command: 'check',
    model: checked[0]?.subject.name,
    verdict: worst(checked),
    operations: sum('operations'),
    steps: sum('steps'),
    wallMs: sum('wallMs'),
    ...(core === undefined ? {} : { core }),
    files: entries,
  } as const
}

/** The worst verdict among the files. */
export function worst(checked: readonly CheckedFile[]): VerdictName {
  const found = new Set(checked.map(({ verdict }) => verdict.verdict))
  return found.has('violated') ? 'violated' : found.has('unknown') ? 'unknown' : 'ok'
}

function fileEntry({ name, format, history, verdict, wallMs, subject, repairs, ignoredResults }: CheckedFile) {
  const { verdict: word, ...evidence } = verdict
  const first = verdict.verdict === 'violated' ? verdict.violations[0] : undefined
  const byId = new Map(history.map((operation) => [operation.id, operation]))
  return {
    file: name,
    format,
    verdict: word,
    operations: history.length,
    wallMs,
    ...evidence,
    ...(repairs && { repairs }),
    ...(ignoredResults && { ignoredResults }),
    ...('anomalies' in verdict ? { anomalies: anomalyEntries(verdict as TransactionVerdict) } : {}),
    ...(first === undefined
      ? {}
      : {
          core: first.operations.flatMap((id) => {
            const operation = byId.get(id)
            return operation === undefined
              ? []
              : [{ ...operation, words: subject.describe(operation.input, operation.output) }]
          }),
        }),
  } as const
}

/** Only names and counts, since forbidden anomalies are also listed under `violations`. */
function anomalyEntries({ anomalies }: TransactionVerdict) {
  return anomalies.map(({ name, count }) => ({ name, count }))
}
