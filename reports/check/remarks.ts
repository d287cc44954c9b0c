/** What the terminal and the timeline page say about a history, besides its violations. */
import { actionOf, type Operation } from '../../checks/history.ts'
import type { TransactionVerdict } from '../../checks/transactions/check-transactions.ts'
import { quoted } from '../text/quoted.ts'
import { describeRepairs, nameOperations } from '../text/repair-words.ts'
import { count, plural } from '../text/words.ts'
import type { CheckedFile } from './check-document.ts'

export interface Remark {
  readonly title: string
  /** Unescaped user text. */
  readonly text: string
}

const KNOSSOS_REGISTERS: ReadonlySet<string> = new Set(['register', 'cas-register'])

/** The remarks that are about the whole file, and not about one violation. */
export function fileRemarks(file: CheckedFile): readonly Remark[] {
  const kinds = [unknownRemarks, nextRemarks, standingRemarks, ignoredRemarks, knossosRemarks]
  return kinds.flatMap((remarksOf) => remarksOf(file))
}

/** The repairs of the first violation. A history has no trace that could choose among them. */
export function repairRemarks({ repairs = [], verdict, history }: CheckedFile): readonly Remark[] {
  if (verdict.verdict !== 'violated' || repairs.length === 0) return []
  const first = verdict.violations[0]!
  return [{ title: 'POSSIBLY', text: `${first.property}: ${describeRepairs(repairs, nameOperations(first, history))}` }]
}

export function ignoredRemarks({ ignoredResults, subject }: CheckedFile): readonly Remark[] {
  if (ignoredResults === undefined) return []
  const { count: results, actions, firstLine } = ignoredResults
  const text = `${plural(results, 'result')} of ${actions.join(', ')}, which ${subject.name} ignores; the first such operation is on line ${firstLine}`
  return [{ title: 'unchecked', text }]
}

/** Jepsen may call such a history valid, because its registers take `nil` for a result that is not known. */
export function knossosRemarks({ format, subject, history, verdict }: CheckedFile): readonly Remark[] {
  if (verdict.verdict !== 'violated' || format === 'jsonl' || !KNOSSOS_REGISTERS.has(subject.name)) return []
  const involved = new Set(verdict.violations.flatMap(({ operations }) => operations))
  const isReadOfNil = (operation: Operation): boolean =>
    actionOf(operation) === 'read' && operation.outcome === 'ok' && (operation.output ?? null) === null
  if (!history.some((operation) => involved.has(operation.id) && isReadOfNil(operation))) return []
  const text =
    'Knossos accepts ":ok :read nil" at any time, but for Petrel such a read has found the register empty. ' +
    'If nil means that the result is unknown, record the read as :info'
  return [{ title: 'note', text }]
}

/** The anomalies in a history of transactions, and the isolation levels that they rule out. */
export function standingRemarks({ verdict }: CheckedFile): readonly Remark[] {
  if (!('anomalies' in verdict)) return []
  const { anomalies, not, alsoNot, mayHold } = verdict as TransactionVerdict
  const remark = (title: string, words: readonly string[]): readonly Remark[] =>
    words.length === 0 ? [] : [{ title, text: words.join(', ') }]
  const found = anomalies.map(({ name, count: times }) => (times === 1 ? name : `${name} (${count(times)} times)`))
  if (found.length === 0) return []
  return [
    ...remark('FOUND', found),
    ...remark('not', not),
    ...remark('also not', alsoNot),
    ...remark('may hold', mayHold),
  ]
}

/** Why there is no verdict, and how far the search came. */
export function unknownRemarks({ verdict }: CheckedFile): readonly Remark[] {
  if (verdict.verdict !== 'unknown') return []
  const { reached } = verdict
  const reason = { title: 'reason', text: verdict.reason }
  if (reached === undefined) return [reason]
  const key = reached.key === undefined ? '' : ` of ${reached.key}`
  const text = `the longest order has ${count(reached.ordered)} of ${plural(reached.of, 'operation')}${key}`
  return [reason, { title: 'reached', text }]
}

/** How to get a verdict. */
export function nextRemarks({ verdict, passingInitial }: CheckedFile): readonly Remark[] {
  if (verdict.verdict !== 'unknown') return []
  if (passingInitial !== undefined)
    return [{ title: 'next', text: `it passes with --initial ${quoted(passingInitial)}` }]
  return verdict.steps === 0 ? [] : [{ title: 'next', text: 'increase --budget to search further' }]
}
