import type { Failure, SweepSummary } from '../explore/result.ts'
import { divergenceSentence, isDiverged } from './divergence.ts'
import { faultTable } from './fault-table.ts'
import { columnsOf, colours, glyphsOf, heading } from './text/style.ts'
import type { Style } from './text/style.ts'
import { safe, wrap } from './text/text.ts'
import { count, firstSeedText, duration, plural, seedText, significant } from './text/words.ts'
import { violationTitle } from './text/violation-words.ts'
import { readableViolation } from './failure/readable-story.ts'
import { coverageLines } from './coverage.ts'
import { undeclaredLines } from './undeclared.ts'
import { countPassRuns, LATER_PASSES, type LaterPass } from '../explore/sweep/later-passes.ts'
import { knownLines, listWarnings } from './known.ts'
import { followsNewFailure } from '../explore/sweep/raw-failures.ts'
import { failingPass } from './failure/story.ts'
import { stepCoverageLines } from './step-coverage.ts'

/**
 * The text summary of a sweep: its size, injected faults, coverage and verdict. Fits the style's width, except for a
 * token on its own line. Ends with a line break.
 *
 * @param exitCode the command's exit code, if the verdict does not determine it.
 */
export function sweepSummary(
  summary: SweepSummary,
  style: Style,
  exitCode = EXIT_CODES[summary.verdict],
  recap: readonly string[] = [],
): string {
  return [
    undeclaredLines(summary.coverage, style),
    verdictLines(summary, style),
    [...simulatedLines(summary), ...operationLines(summary)]
      .flatMap((line) => wrap(line, columnsOf(style), 14))
      .map((line) => heading(line, style)),
    metricLines(summary, style),
    summary.coverage ? coverageLines(summary.coverage, style) : faultTable(summary.faults, style),
    stepCoverageLines(summary, style),
    sometimesLines(summary, style),
    LATER_PASSES.flatMap((pass) => laterPassLines(summary, pass, style)),
    knownLines(summary, style),
    failureLines(summary, style, recap.length > 0),
    listWarnings(summary)
      .flatMap((warning) => wrap(safe(`  warning     ${warning}`, style), columnsOf(style), 14))
      .map((line) => colours(style).yellow(line)),
    [...recap, ...wrap(safe(exitLine(summary, exitCode), style), columnsOf(style), 4)],
  ]
    .filter((lines) => lines.length > 0)
    .map((lines) => `${lines.join('\n')}\n`)
    .join('\n')
}

/** The exit code for each verdict. */
const EXIT_CODES: Readonly<Record<SweepSummary['verdict'], number>> = { ok: 0, violated: 1, unknown: 2 }

const WORDS = { ok: 'PASS', violated: 'FAIL', unknown: 'UNKNOWN' } as const

function verdictLines(summary: SweepSummary, style: Style): readonly string[] {
  const colour = colours(style)
  const word = isDiverged(summary) ? 'NOT DETERMINISTIC' : WORDS[summary.verdict]
  const paint = { PASS: colour.bold.green, UNKNOWN: colour.bold.yellow }[word as string] ?? colour.bold.red
  const seeds =
    summary.runs === 1
      ? `seed ${seedText(summary.firstSeed)}`
      : `seeds ${seedText(summary.firstSeed)} to ${seedText(summary.firstSeed + Math.max(0, summary.runs - 1))}`
  const bug = summary.bug === undefined ? '' : ` --bug ${summary.bug}`
  const rate = summary.wallMs > 0 ? `, ${significant(summary.runs / (summary.wallMs / 1000))} runs/s` : ''
  const line = safe(
    `${word} ${summary.scenario}${bug}  ${plural(summary.runs, 'run')}, ${seeds}, in ${duration(summary.wallMs)}${rate}`,
    style,
  )
  return wrap(line, columnsOf(style), 5).map((part, index) =>
    index === 0 ? paint(word) + part.slice(word.length) : part,
  )
}

function simulatedLines({ virtualMs, wallMs, events, messages, traceHash }: SweepSummary): readonly string[] {
  const { value, unit } = virtualTime(virtualMs)
  const speed = wallMs > 0 ? `, ${significant(virtualMs / wallMs)} times real time` : ''
  return [
    `  simulated   ${value} virtual ${unit} in ${duration(wallMs)}${speed}`,
    `              ${plural(events, 'event')}, ${plural(messages, 'message')}, trace hash ${traceHash}`,
  ]
}

function virtualTime(ms: number): { readonly value: string; readonly unit: string } {
  const [value = '', unit = ''] = duration(ms).split(' ')
  return { value, unit: unit === 's' ? 'seconds' : unit === 'ms' ? 'milliseconds' : unit }
}

function operationLines({ operations, runs, verdict, unknownNodes = {} }: SweepSummary): readonly string[] {
  const { ok, fail, info, medianOk } = operations
  const median = runs > 1 ? `; ${count(medianOk)} ok in the median run` : ''
  // Script tests need not record operations, but having none can explain an inconclusive result.
  const isShown = ok + fail + info > 0 || verdict === 'unknown'
  return [
    ...(isShown ? [`  operations  ${count(ok)} ok, ${count(fail)} failed, ${count(info)} unknown${median}`] : []),
    ...Object.entries(unknownNodes).map(
      ([name, messages]) => `  undelivered ${plural(messages, 'message')} sent to "${name}", which is not a node`,
    ),
  ]
}

function metricLines({ metrics = {} }: SweepSummary, style: Style): readonly string[] {
  return Object.entries(metrics).map(([name, { min, max }], index) => {
    const range = [...new Set([min, max].map((value) => Number(value.toPrecision(5))))].join(' to ')
    return heading(safe(`  ${(index === 0 ? 'metrics' : '').padEnd(12)}${name.padEnd(25)} ${range}`, style), style)
  })
}

function sometimesLines({ sometimes, neverSeen, runs }: SweepSummary, style: Style): readonly string[] {
  const { dot } = glyphsOf(style)
  const seen = Object.entries(sometimes)
    .filter(([, times]) => times > 0)
    .map(([name, times]) => `${name} ${count(times)}`)
  const lines: string[] = []
  if (seen.length > 0) lines.push(...wrap(safe(`  seen        ${seen.join(` ${dot} `)}`, style), columnsOf(style), 14))
  if (neverSeen.length > 0) {
    const warning = `  never seen  ${neverSeen.join(` ${dot} `)}: no evidence from ${plural(runs, 'run')}`
    lines.push(...wrap(safe(warning, style), columnsOf(style), 14).map((line) => colours(style).yellow(line)))
  }
  return lines.map((line) => heading(line, style))
}

function laterPassLines(summary: SweepSummary, pass: LaterPass, style: Style): readonly string[] {
  const totals = summary.passes.slice(1).find(({ strategy }) => strategy === pass.strategy)
  if (totals === undefined) return []
  const { runs, wallMs, operations, strategy } = totals
  const missingRuns = countPassRuns(pass, summary.runs) - runs
  const parts: string[] = []
  if (runs > 0)
    parts.push(
      `${plural(runs, 'run')} with --strategy ${strategy} in ${duration(wallMs)}, ${plural(operations.ok, 'operation')} ok`,
    )
  if (missingRuns > 0 && summary.failures.length === 0)
    parts.push(`no time was left for ${plural(missingRuns, 'seed')}: run them with --strategy ${strategy}`)
  return wrap(`  ${pass.title.padEnd(12)}${parts.join('; ')}`, columnsOf(style), 14).map((line) => heading(line, style))
}

const MAX_FAILURES = 20

/** A recap has the replay command of the first failure. */
function failureLines(summary: SweepSummary, style: Style, hasRecap: boolean): readonly string[] {
  const { failures } = summary
  const { runs } = failingPass(summary)
  const unknown = summary.passes.reduce((sum, pass) => sum + pass.unknown, 0)
  const failing = failures.reduce((sum, failure) => sum + failure.count - (failure.laterCount ?? 0), 0)
  const lines: string[] = []
  if (failures.length > 0) {
    lines.push(`  failures    ${plural(failures.length, 'kind')} in ${count(failing)} of ${plural(runs, 'run')}`)
    for (const failure of failures.slice(0, MAX_FAILURES)) {
      lines.push(...failureEntry(failure, style))
      const isRecapped = hasRecap && failure === failures[0]
      if (!isRecapped && !followsNewFailure(failure)) lines.push(...replayLines(failure.token, style))
    }
    if (failures.length > MAX_FAILURES) lines.push(`    and ${plural(failures.length - MAX_FAILURES, 'more kind')}`)
  }
  if (unknown > 0) lines.push(`  unknown     ${plural(unknown, 'run')} ended without a verdict`)
  return lines.map((line) => heading(line, style))
}

export function failureEntry(failure: Failure, style: Style): readonly string[] {
  const violation = readableViolation(failure)
  // A shape such as "lost update" is read from the history or the values alone, and may contradict the trace.
  const { explanation, trace } = failure.shrunk?.result ?? {}
  const isExplained = explanation !== undefined || trace?.asyncNodes !== undefined
  const title = safe(isExplained ? `${violation.property}: ${violation.summary}` : violationTitle(violation), style)
  const times = `${count(failure.count)}${glyphsOf(style).times}`.padStart(6)
  const after = followsNewFailure(failure) ? `, only after another failure such as ${failure.after![0]}` : ''
  const entry = `    ${times} ${title}  (${failure.fingerprint}, ${firstSeedText(failure)}${after})`
  return wrap(entry, columnsOf(style), 11)
}

function replayLines(token: string, style: Style): readonly string[] {
  const line = `           npx petrel replay ${token}`
  return line.length <= columnsOf(style) ? [line] : ['           npx petrel replay \\', token]
}

function exitLine(summary: SweepSummary, exitCode: number): string {
  const { verdict, reason, failures, runs } = summary
  if (isDiverged(summary)) return `  ${divergenceSentence(summary)} (exit ${exitCode})`
  const why = reason === undefined ? '' : `: ${reason}`
  switch (verdict) {
    case 'ok':
      if (summary.hasNoProperty === true)
        return `  no node threw in ${plural(runs, 'run')}, and the scenario has no property to check (exit ${exitCode})`
      return `  every property held in ${runs === 1 ? 'the run' : `all ${count(runs)} runs`} (exit ${exitCode})`
    case 'violated':
      return `  ${plural(failures.length, 'kind of failure', 'kinds of failure')} found (exit ${exitCode})`
    case 'unknown':
      return `  inconclusive${why} (exit ${exitCode})`
  }
}
