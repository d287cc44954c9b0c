import { failureReport } from '../failure/failure.ts'
import { colours, columnsOf, heading, type Style } from '../text/style.ts'
import { safe, wrap } from '../text/text.ts'
import { describeDeviations, deviationFigures } from './by-deviations.ts'
import { describeOrders, orderFigures, pathLines } from './every-order.ts'
import { type Conclusion, conclusionOf, type DeviationPass, type ExhaustiveReport } from './report.ts'
import { plural } from '../text/words.ts'

const WORDS = { ok: 'PASS', violated: 'FAIL', unknown: 'UNKNOWN' } as const
/** The widths of `PASS ` and of the labels, by which continued lines are indented. */
const HEAD_INDENT = 5
const FIGURE_INDENT = 14

/** The text report of a model checking result and its coverage. Ends with a line break. */
export function exhaustiveReport(report: ExhaustiveReport, style: Style): string {
  const { everyOrder, byDeviations, failure } = report
  const conclusion = conclusionOf(report)
  const figures = (lines: readonly string[]): readonly string[] =>
    lines
      .flatMap((line) => wrap(safe(line, style), columnsOf(style), FIGURE_INDENT))
      .map((line) => heading(line, style))
  if (byDeviations?.result.verdict === 'violated')
    return [failureReport(failure!.story, style), paragraph(figures(deviationFigures(byDeviations)))].join('\n')
  const passes = [
    ...(everyOrder === undefined ? [] : [orderFigures(everyOrder)]),
    ...(byDeviations === undefined ? [] : [deviationFigures(byDeviations)]),
  ]
  const lastPass = [...passes.pop()!, ...conclusionFigures(conclusion)]
  const sections = [
    headLines(report, conclusion, style),
    pathLines(conclusion.path, style),
    failure === undefined ? [] : [`  replay      npx petrel replay ${failure.story.token}`],
    ...passes.map(figures),
    figures(lastPass),
  ]
  return sections
    .filter((lines) => lines.length > 0)
    .map(paragraph)
    .join('\n')
}

function paragraph(lines: readonly string[]): string {
  return `${lines.join('\n')}\n`
}

function headLines(
  report: ExhaustiveReport,
  { verdict, violation, unbreakable = [], known }: Conclusion,
  style: Style,
): readonly string[] {
  const colour = colours(style)
  const word = WORDS[verdict]
  const paint = { ok: colour.bold.green, violated: colour.bold.red, unknown: colour.bold.yellow }[verdict]
  const { bug } = report.everyOrder?.settings ?? report.byDeviations!.result.workloads![0]!.settings
  const name = bug === undefined ? report.scenario : `${report.scenario} --bug ${bug}`
  const [first, ...others] =
    violation === undefined
      ? [...listCoverage(report), ...describeKnown(known), ...describeUnbreakable(unbreakable)]
      : [`> ${violation.property}: ${violation.summary}`]
  const sentences = [`${word} ${name} ${first}`, ...others.map((one) => ' '.repeat(HEAD_INDENT) + one)]
  const lines = sentences.flatMap((line) => wrap(safe(line, style), columnsOf(style), HEAD_INDENT))
  return lines.map((line, index) => (index === 0 ? paint(word) + line.slice(word.length) : line))
}

function listCoverage({ everyOrder, byDeviations }: ExhaustiveReport): readonly string[] {
  const ofRuns = byDeviations === undefined ? [] : [describeRuns(byDeviations)]
  // A first pass that has judged nothing covers nothing.
  const isReplaced = everyOrder?.result.isEmpty === true && byDeviations !== undefined
  return everyOrder === undefined || isReplaced ? ofRuns : [describeOrders(everyOrder), ...ofRuns]
}

function describeRuns({ result, shard }: DeviationPass): string {
  const part = shard === undefined ? '' : `shard ${shard.index}/${shard.of} of the `
  return `no violation in ${part}whole runs with ${describeDeviations(result)}`
}

function describeKnown(known: Conclusion['known']): readonly string[] {
  const entries = Object.keys(known).length
  return entries === 0 ? [] : [`apart from ${plural(entries, 'known failure')}`]
}

function describeUnbreakable(names: readonly string[]): readonly string[] {
  if (names.length === 0) return []
  return [
    `not judged, because these operations cannot violate ${names.length === 1 ? 'it' : 'them'}: ${names.join(', ')}`,
  ]
}

function conclusionFigures({ reason, leftOut, neverSeen, known }: Conclusion): readonly string[] {
  return [
    ...(reason === undefined ? [] : [`  unknown     ${reason}`]),
    ...(leftOut.length === 0 ? [] : [`  not judged  ${leftOut.join(', ')}`]),
    ...(neverSeen.length === 0 ? [] : [`  never seen  ${neverSeen.join(', ')}`]),
    ...Object.entries(known).map(([entry, times]) => `  known       ${entry} (${plural(times, 'time')})`),
  ]
}
