/** The terminal report of a check: errors, warnings, guesses, the table of routes and the totals. */
import type { OperationFinding } from '../../results/operation-results.ts'
import { failsCheck } from '../../../checks/verdict.ts'
import { noteLines } from '../../../reports/coverage.ts'
import { brokenJourneyNotes } from '../journeys/notes.ts'
import { explanationLines, FINDING_COLUMNS, paragraphs, shown } from '../operations/finding-text.ts'
import { otherRoutesOf, warningText } from '../operations/finding.ts'
import { type PartOptions, partsOf } from '../operations/parts.ts'
import { RECIPES } from '../operations/remedy-words.ts'
import { colours, type Style } from '../../../reports/text/style.ts'
import { wrap } from '../../../reports/text/text.ts'
import { plural } from '../../../reports/text/words.ts'
import { withUndeclared } from '../../../reports/undeclared.ts'
import { summarizeError } from './error-list.ts'
import { describeGuesses, type GuessEntry } from './guesses.ts'
import { allNotesOf, type CheckFailure, type CheckReport, reportTitle, VERDICT_WORDS } from './report.ts'
import { type RouteOutcome, routeRows, severityOf, totalsOf } from './routes.ts'

export interface TextOptions {
  readonly isVerbose?: boolean | undefined
  /** How the reader gets the verbose report. */
  readonly verboseSwitch?: string
}

/** A reader judges a report by its first errors, and each takes a screen. */
const MAX_EXPLAINED_ERRORS = 3
/** After a list of errors, a longer table keeps only the routes that have gaps. */
const MAX_ROWS_AFTER_LIST = 8
const MAX_WARNINGS_AFTER_LIST = 3
const INDENT = '   '
const LABEL_WIDTH = 'Operations'.length
/** A longer name pushes only its own row to the right. */
const MAX_NAME_WIDTH = 46
const VERDICT_COLOURS = { ok: 'green', violated: 'red', unknown: 'yellow' } as const
const SEVERITY_LABELS = { error: 'Error:', warning: 'Warning:' } as const
const MARKS = {
  error: { unicode: '×', ascii: 'x', colour: 'red' },
  warning: { unicode: '!', ascii: '!', colour: 'yellow' },
  'not checked': { unicode: '?', ascii: '?', colour: 'yellow' },
  'partly checked': { unicode: '?', ascii: '?', colour: 'yellow' },
  known: { unicode: '✓', ascii: '+', colour: 'yellow' },
  passed: { unicode: '✓', ascii: '+', colour: 'green' },
  excluded: { unicode: '-', ascii: '-', colour: 'dim' },
} as const satisfies Record<RouteOutcome, unknown>

/** The damage, its cause and its fix come first, and the ways to silence the finding last. */
export function findingLines(
  { violation, reportPath, replay }: CheckFailure,
  style: Style,
  options: PartOptions & Pick<CheckReport, 'recipes'> = {},
): readonly string[] {
  const parts = partsOf(violation, options)
  const width = FINDING_COLUMNS - INDENT.length
  const wrapped = (line: string): readonly string[] => wrap(shown(line, style), width, 2)
  const paint = colours(style)[MARKS[parts.severity].colour]
  const lines = paragraphs([
    wrapped(`${SEVERITY_LABELS[parts.severity]} ${parts.headline}`).map((line) => paint(line)),
    explanationLines(parts, options.recipes ?? RECIPES, width, style),
    [
      ...parts.context.flatMap(wrapped),
      ...(reportPath === undefined ? [] : [`Timeline: ${reportPath}`]),
      ...(replay === undefined ? [] : [`Replay: ${replay}`]),
      ...parts.offers.map(({ sentence, code }) => shown(`${sentence} ${code}`, { ...style, unicode: true })),
    ],
  ])
  return parts.isCompact ? lines.filter((line) => line !== '') : lines
}

function warningLine(finding: OperationFinding, style: Style): string {
  const { length: others } = otherRoutesOf(finding)
  const where = others > 0 ? ` (+${others} more)` : ''
  return `${colours(style).yellow(SEVERITY_LABELS.warning)} ${shown(`${warningText(finding)}${where}.`, style)}`
}

function listErrors({ listsErrors, failures }: CheckReport): readonly CheckFailure[] {
  return listsErrors === true ? failures.filter((failure) => severityOf(failure) === 'error') : []
}

/** With several errors, everything else gives way to them. */
function isCompactReport(report: CheckReport, isVerbose: boolean): boolean {
  return !isVerbose && listErrors(report).length >= MAX_EXPLAINED_ERRORS
}

function errorListLines(report: CheckReport, style: Style, isVerbose: boolean): readonly string[] {
  const errors = listErrors(report)
  const lines = errors.map((failure) => {
    const number = colours(style).red(`#${report.failures.indexOf(failure) + 1}`)
    return ` ${number} ${shown(summarizeError(failure), style)}`
  })
  if (isVerbose || errors.length <= MAX_EXPLAINED_ERRORS) return lines
  return [...lines, ` The first ${MAX_EXPLAINED_ERRORS} follow. --verbose and the HTML report explain all.`]
}

function findingBlocks(report: CheckReport, style: Style, isVerbose: boolean): readonly (readonly string[])[] {
  const { failures } = report
  // Whatever fails a check is explained, so warnings are if they are all that does.
  const hasErrors = failures.some((failure) => severityOf(failure) === 'error')
  const isShort = (failure: CheckFailure): boolean =>
    !isVerbose && severityOf(failure) === 'warning' && (hasErrors || !failsCheck(failure.violation.finding))
  const isCompact = isCompactReport(report, isVerbose)
  const block = (failure: CheckFailure): readonly string[] => {
    const { property, finding } = failure.violation
    const lines = isShort(failure)
      ? [warningLine(finding!, style)]
      : findingLines(failure, style, { ...report, isBrief: !isVerbose, isCompact })
    const title = colours(style).bold(shown(`${failures.indexOf(failure) + 1}. ${property}`, style))
    if (isCompact && isShort(failure)) return [`${title} - ${lines[0]}`]
    return [title, ...lines.map((line) => line && INDENT + line)]
  }
  const onlyListed = isVerbose ? [] : listErrors(report).slice(MAX_EXPLAINED_ERRORS)
  const explained = failures.filter((one) => !isShort(one) && !onlyListed.includes(one))
  const warnings = failures.filter(isShort)
  const named = isCompact ? warnings.slice(0, MAX_WARNINGS_AFTER_LIST) : warnings
  const more = warnings.length > named.length ? [`and ${plural(warnings.length - named.length, 'more warning')}`] : []
  return [...explained.map(block), [...named.flatMap(block), ...more]]
}

function guessLines({ title, facts, offers }: GuessEntry, style: Style): readonly string[] {
  const wrapped = (text: string): readonly string[] => wrap(shown(text, style), FINDING_COLUMNS, INDENT.length + 2)
  return [
    ...wrapped(title).map((line) => colours(style).bold(line)),
    ...facts.flatMap((fact) => wrapped(INDENT + fact)),
    ...offers.map(({ sentence, code }) => shown(`${INDENT}${sentence} ${code}`, { ...style, unicode: true })),
  ]
}

function guessBlocks(report: CheckReport, style: Style, isVerbose: boolean): readonly (readonly string[])[] {
  const entries = describeGuesses(report)
  const refersToVerbose = !isVerbose && listErrors(report).length > MAX_EXPLAINED_ERRORS
  if (!refersToVerbose) return entries.map((entry) => guessLines(entry, style))
  return [entries.map(({ summary }) => shown(summary, style))]
}

function tableLines(report: CheckReport, style: Style, isVerbose: boolean): readonly string[] {
  const allRows = routeRows(report).filter(({ outcome }) => isVerbose || outcome !== 'excluded')
  const isShortened = isCompactReport(report, isVerbose) && allRows.length > MAX_ROWS_AFTER_LIST
  const rows = isShortened ? allRows.filter(({ gaps }) => gaps.length > 0) : allRows
  const nameWidth = Math.min(MAX_NAME_WIDTH, Math.max(0, ...rows.map(({ name }) => shown(name, style).length)))
  return rows.flatMap(({ name, outcome, isReused, races, faults, findings, gaps }) => {
    const { unicode, ascii, colour } = MARKS[outcome]
    const paint = colours(style)[colour]
    const trials = (races + faults === 0 ? '' : plural(races + faults, 'trial')).padStart('999 trials'.length)
    const result = [outcome, ...findings.map((number) => `#${number}`)].join(' ')
    return [
      ` ${paint(style.unicode ? unicode : ascii)} ${shown(name, style).padEnd(nameWidth)} ${trials}  ${paint(result)}${isReused ? ' (reused)' : ''}`,
      ...gaps.flatMap((gap) => wrap(`     ${shown(gap, style)}`, FINDING_COLUMNS, 7)),
    ]
  })
}

/** The report without its first line. */
export function reportBody(report: CheckReport, style: Style, options: TextOptions = {}): readonly string[] {
  const { isVerbose = false, verboseSwitch = '--verbose' } = options
  const { result, warnings, problems, reportPath } = report
  const notes = allNotesOf(report)
  const labelled = (label: string, text: string): string => `${label.padStart(LABEL_WIDTH)}  ${text}`
  const wrapped = (label: string, text: string): readonly string[] =>
    wrap(labelled(label, shown(text, style)), FINDING_COLUMNS, LABEL_WIDTH + 2)
  const brokenJourneys = result.journeys === undefined ? [] : brokenJourneyNotes(result.journeys)
  const notices = report.verdict === 'ok' ? (report.notices ?? []) : []
  const urgentNotes = isVerbose ? [] : [...brokenJourneys, ...notices]
  const hiddenNotes = isVerbose ? 0 : notes.length - urgentNotes.length
  const failsOnWarnings = report.verdict === 'violated' && report.failures.every((one) => severityOf(one) === 'warning')
  const unobserved = result.operations.omissions.flatMap((one) => (one.kind === 'memory' ? one.service : []))
  const namesUnobserved = report.verdict === 'ok' && !isVerbose && unobserved.length > 0
  return paragraphs([
    errorListLines(report, style, isVerbose),
    ...findingBlocks(report, style, isVerbose),
    ...guessBlocks(report, style, isVerbose),
    isVerbose ? noteLines({ known: result.operations.known, notes }, style) : [],
    tableLines(report, style, isVerbose),
    [
      ...problems.flatMap((problem) => wrapped('Unknown', problem)),
      ...[...urgentNotes, ...warnings].flatMap((warning) => wrapped('Note', warning)),
      ...(failsOnWarnings ? wrapped('Note', "There are only warnings, which fail because of failOn: 'warning'.") : []),
    ],
    [
      ...totalsOf(report).flatMap(([label, text]) => wrapped(label, text)),
      ...(namesUnobserved ? wrapped('Unchecked', `the memory and the files of ${unobserved.join(', ')}`) : []),
      ...(hiddenNotes > 0
        ? wrapped('Details', `${plural(hiddenNotes, 'note')} on masks and limits (${verboseSwitch})`)
        : []),
      ...(reportPath === undefined ? [] : [labelled('Report', reportPath)]),
    ],
  ])
}

export function reportText(report: CheckReport, style: Style, options: TextOptions = {}): string {
  const verdict = colours(style).bold[VERDICT_COLOURS[report.verdict]](VERDICT_WORDS[report.verdict])
  const lastLine = `${'Verdict'.padStart(LABEL_WIDTH)}  ${verdict}`
  const lines = [`${verdict} ${shown(reportTitle(report), style)}`, '', ...reportBody(report, style, options), lastLine]
  return withUndeclared(`${lines.join('\n')}\n`, report, style)
}
