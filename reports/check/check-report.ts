import type { Operation } from '../../checks/history.ts'
import type { Verdict, Violation } from '../../checks/verdict.ts'
import { orderInWords } from '../../checks/linearizability/evidence/sentences.ts'
import { worst, type CheckedFile } from './check-document.ts'
import { dataWords } from '../text/data.ts'
import { columnsOf, colours, glyphsOf, heading, PLAIN } from '../text/style.ts'
import type { Style } from '../text/style.ts'
import { clip, leftAndRight, safe, wrap } from '../text/text.ts'
import { timelineLines, type Bar } from './timeline-terminal.ts'
import { count, duration, plural } from '../text/words.ts'
import {
  ignoredRemarks,
  knossosRemarks,
  nextRemarks,
  type Remark,
  repairRemarks,
  standingRemarks,
  unknownRemarks,
} from './remarks.ts'

const WORDS = { ok: 'PASS', violated: 'FAIL', unknown: 'UNKNOWN' } as const
/** The number of failing files whose violations are reported. The others get their verdict only. */
const MAX_FILES_EXPLAINED = 3
/** The number of violations per file that are reported in full. */
const MAX_VIOLATIONS_SHOWN = 3
/** The maximum number of operations that fit in a terminal timeline. */
const MAX_BARS = 24
const MAX_ATTEMPTS = 3

/** The text report for each file, with a summary if there are several. Ends with a line break. */
export function checkReport(checked: readonly CheckedFile[], style: Style): string {
  const unexplained = new Set(
    checked.filter(({ verdict }) => verdict.verdict === 'violated').slice(MAX_FILES_EXPLAINED),
  )
  const isShort = checked.every(({ verdict }) => verdict.verdict === 'ok')
  const parts = checked.map((file) => {
    const evidence = unexplained.has(file) ? [] : evidenceLines(file, style)
    return { lines: [...headLines(file, style), ...evidence], standsApart: evidence.length > 0 && !isShort }
  })
  if (checked.length > 1)
    parts.push({
      lines: [summaryLine(checked, style), ...unexplainedLines(unexplained.size, style)],
      standsApart: !isShort,
    })
  return parts
    .map(({ lines, standsApart }, index) => {
      const hasGap = index > 0 && (standsApart || parts[index - 1]!.standsApart)
      return `${hasGap ? '\n' : ''}${lines.join('\n')}\n`
    })
    .join('')
}

/** The verdicts in one plain line, which needs none of their evidence. */
export function verdictsInWords(checked: readonly CheckedFile[]): string {
  const [first] = checked
  return checked.length === 1 ? `${WORDS[first!.verdict.verdict]} ${first!.name}` : summaryLine(checked, PLAIN)
}

function unexplainedLines(fileCount: number, style: Style): readonly string[] {
  if (fileCount === 0) return []
  const text = `Only the first ${MAX_FILES_EXPLAINED} failing files are explained. To explain another, check it alone; --json explains all of them.`
  return wrap(text, columnsOf(style), 0)
}

function headLines({ name, subject, history, verdict, wallMs }: CheckedFile, style: Style): readonly string[] {
  const word = WORDS[verdict.verdict]
  const figures = `${plural(history.length, 'operation')}, ${plural(verdict.steps, 'step')}, ${duration(wallMs)}`
  const lines = leftAndRight(safe(`${word} ${name} as ${subject.name}`, style), figures, columnsOf(style))
  return lines.map((line, index) =>
    index === 0 ? painted(verdict.verdict, style)(word) + line.slice(word.length) : line,
  )
}

function painted(verdict: Verdict['verdict'], style: Style): (text: string) => string {
  const colour = colours(style).bold
  return { ok: colour.green, violated: colour.red, unknown: colour.yellow }[verdict]
}

function evidenceLines(file: CheckedFile, style: Style): readonly string[] {
  const { verdict } = file
  const standing = [standingRemarks, repairRemarks, ignoredRemarks].flatMap((remarksOf) =>
    remarkLines(remarksOf(file), style),
  )
  if (verdict.verdict === 'ok') return standing
  if (verdict.verdict === 'unknown') return [...unknownLines(file, style), ...standing]
  const told = verdict.violations
    .slice(0, MAX_VIOLATIONS_SHOWN)
    .flatMap((violation) => violationLines(file, violation, style))
  const more = verdict.violations.length - MAX_VIOLATIONS_SHOWN
  return [
    ...told,
    ...(more > 0 ? ['', `  and ${plural(more, 'more violation')}: --json has all of them`] : []),
    ...standing,
    ...remarkLines(knossosRemarks(file), style),
    ...(file.timed ? [] : ['', '  times     the file has no timestamps, so line numbers are used as milliseconds']),
    '',
    ...wrap(
      '  next      petrel check … --html timeline.html shows all operations; --json has all evidence',
      columnsOf(style),
      12,
    ).map((line) => heading(line, style)),
  ]
}

/** A paragraph, which is empty without remarks. */
function remarkLines(remarks: readonly Remark[], style: Style): readonly string[] {
  const lines = remarks.flatMap((remark) => wrap(remarkLine(remark, style), columnsOf(style), 12))
  return lines.length === 0 ? [] : ['', ...lines.map((line) => heading(line, style))]
}

function remarkLine({ title, text }: Remark, style: Style): string {
  return safe(`  ${title.padEnd(9)} ${text}`, style)
}

/** The next step is not wrapped, so that its option can be copied. */
function unknownLines(file: CheckedFile, style: Style): readonly string[] {
  return [...remarkLines(unknownRemarks(file), style), ...nextRemarks(file).map((remark) => remarkLine(remark, style))]
}

function violationLines(file: CheckedFile, violation: Violation, style: Style): readonly string[] {
  const { property, summary, because, operations, blocked } = violation
  const byId = new Map(file.history.map((operation) => [operation.id, operation]))
  const core = operations.flatMap((id, index) => {
    const operation = byId.get(id)
    return operation === undefined ? [] : [{ label: `T${index + 1}`, operation, isStuck: id === blocked }]
  })
  const shown = core.length <= MAX_BARS ? core : mostRelevant(core, because)
  const digits = digitsFor(shown.map(({ operation }) => operation))
  const rows = shown.map(({ label, operation }) => operationParts(label, operation, file, digits))
  const more = core.length - shown.length
  const timeline = timelineLines(shown, style)
  return [
    '',
    ...wrap(safe(`  VIOLATED  ${property}: ${summary}`, style), columnsOf(style), 12).map((line) =>
      heading(line, style),
    ),
    ...aligned(rows, style),
    ...(more > 0 ? [`    and ${plural(more, 'more operation')}`] : []),
    ...because.flatMap((sentence) => wrap(safe(`    - ${sentence}`, style), columnsOf(style), 6)),
    ...(timeline.length > 0
      ? ['', heading('  TIMELINE  in the order of invocations and returns', style), ...timeline]
      : []),
    ...attemptLines(violation, style),
  ]
}

/** Reduces a large counterexample to the operations in its explanation and the one that cannot be ordered. */
function mostRelevant(core: readonly Bar[], because: readonly string[]): readonly Bar[] {
  const named = new Set(because.flatMap((sentence) => sentence.match(/\bT\d+\b/g) ?? []))
  const relevant = core.filter(({ label, isStuck }) => isStuck || named.has(label))
  return (relevant.length === 0 ? core : relevant).slice(-MAX_BARS)
}

/** The columns for an operation: its label, process, input and result; its times; and its line numbers. */
function operationParts(label: string, operation: Operation, file: CheckedFile, digits: number): readonly string[] {
  const { process, input, output, outcome, reason, invokedAtMs, returnedAtMs } = operation
  const { invokedAtEvent, returnedAtEvent } = operation
  const told = outcome === 'ok' || operation.observed === true
  const why = reason === undefined ? '' : `: ${reason}`
  const end = told ? '' : ` (${outcome === 'info' ? 'outcome unknown' : 'failed'}${why})`
  const seconds = (ms: number) => (Number.isFinite(ms) ? (ms / 1000).toFixed(digits) : '')
  return [
    `${label}  ${process} ${file.subject.describe(input, told ? (output ?? null) : undefined)}${end}`,
    file.timed ? `${seconds(invokedAtMs)}..${seconds(returnedAtMs)}` : '',
    invokedAtEvent === undefined ? '' : `lines ${invokedAtEvent}..${returnedAtEvent ?? ''}`,
  ]
}

/** Uses millisecond precision, or microseconds if any operation took less than a millisecond. */
function digitsFor(operations: readonly Operation[]): number {
  return operations.some(({ invokedAtMs, returnedAtMs }) => returnedAtMs - invokedAtMs < 1) ? 6 : 3
}

const MIN_WORDS = 40

/** Aligns the columns, truncating the description if the others need the room. */
function aligned(rows: readonly (readonly string[])[], style: Style): readonly string[] {
  const clean = rows.map((row) => row.map((part) => safe(part, style)))
  const width = (column: number) => Math.max(0, ...clean.map((row) => row[column]?.length ?? 0))
  const others = [1, 2].filter((column) => width(column) > 0)
  const room = columnsOf(style) - 4 - others.reduce((sum, column) => sum + width(column) + 2, 0)
  const words = Math.min(width(0), Math.max(room, MIN_WORDS))
  return clean.map((row) => {
    const first = clip(row[0]!, words, glyphsOf(style).ellipsis).padEnd(words)
    return `    ${[first, ...others.map((column) => row[column]!.padEnd(width(column)))].join('  ')}`.trimEnd()
  })
}

/** The longest valid partial orders and the state after each. */
function attemptLines({ attempts = [], operations }: Violation, style: Style): readonly string[] {
  const name = (id: number) => {
    const index = operations.indexOf(id)
    return index === -1 ? `#${id}` : `T${index + 1}`
  }
  const lines = attempts.slice(0, MAX_ATTEMPTS).flatMap(({ order, state }) => {
    const names = order.filter((id) => operations.includes(id)).map(name)
    const words = order.length === 0 ? 'nothing' : names.length === 0 ? 'others' : orderInWords(names)
    return wrap(safe(`    ${words}, then the state is ${dataWords(state)}`, style), columnsOf(style), 6)
  })
  return lines.length === 0 ? [] : ['', heading('  REACHED   by the longest valid orders', style), ...lines]
}

function summaryLine(checked: readonly CheckedFile[], style: Style): string {
  const number = (name: Verdict['verdict']) => checked.filter(({ verdict }) => verdict.verdict === name).length
  const parts = (['violated', 'unknown', 'ok'] as const)
    .filter((name) => number(name) > 0)
    .map((name) => painted(name, style)(`${count(number(name))} ${name}`))
  return `${plural(checked.length, 'file')}: ${parts.join(', ')}${worst(checked) === 'ok' ? ', as it should be' : ''}`
}
