import { appendFileSync, statSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import { followsNewFailure } from '../../explore/sweep/raw-failures.ts'
import { saveSweepRecord } from '../../runner/project/sweep-records.ts'
import { failureReport } from '../../reports/failure/failure.ts'
import { type CodeCoverage, codeCoverageReport } from '../../reports/code-coverage.ts'
import { githubAnnotations, githubSummary } from '../../reports/documents/github.ts'
import { runDocument } from '../../reports/documents/json.ts'
import { divergenceSentence, isDiverged } from '../../reports/divergence.ts'
import { junitDocument } from '../../reports/documents/junit.ts'
import { mermaidDiagram, mermaidMarkdown, NOTHING_FAILED, sentenceDiagram } from '../../reports/documents/mermaid.ts'
import { quoted } from '../../reports/text/quoted.ts'
import { sliceOf } from '../../reports/trace/slice.ts'
import { failingPass, storyOf } from '../../reports/failure/story.ts'
import type { Style } from '../../reports/text/style.ts'
import { sweepSummary } from '../../reports/summary.ts'
import { seedText } from '../../reports/text/words.ts'
import type { Shard } from '../../runner/terminal/arguments.ts'
import { codeOf, configOf, configOption, type Catalogue } from '../../runner/project/catalogue.ts'
import { ExitCode, worstExitCode } from '../../runner/terminal/exit-code.ts'
import type { TracedFailure } from '../../runner/sweep/failures.ts'
import { print, warn } from '../../runner/terminal/output.ts'
import { writeReport } from '../../runner/terminal/output-file.ts'
import type { ShardRecord } from '../../runner/sweep/shard-file.ts'
import type { SweepRange } from '../../runner/sweep/sweep.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import { shownToken } from '../../runner/project/token-run.ts'
import { petrelVersion } from '../../runtime/installation/version.ts'
import type { Reporter, RunOptions } from './run-options.ts'
import type { ScenarioOutcome } from '../../runner/sweep/outcome.ts'
import { reportText } from '../../service-checks/reports/findings/text.ts'
import { sarifDocument } from '../../service-checks/reports/documents/sarif.ts'
import { saveRecord, sourceOfScenario } from '../../runner/project/check-records.ts'
import { operationsReportOf, outcomeOnPage, recordOfOutcome, storiesOf, withFindings } from './operations-report.ts'
import { failureRecap } from '../../reports/failure/recap.ts'

/** The number of distinct failures per scenario that get a full report. The summary lists the rest. */
const MAX_REPORTS = 3

export type ReportOptions = Pick<RunOptions, 'json' | 'reporter' | 'outputFile' | 'expectFail' | 'html' | 'verbose'> & {
  readonly interrupted: boolean
  readonly codeCoverage?: CodeCoverage | undefined
  /** Set for a sharded run: the shard and the seed range of the whole sweep. */
  readonly shard?: (Shard & SweepRange) | undefined
}

/**
 * Prints the results in the requested format, or writes them to the output file and prints a summary. Returns the exit
 * code.
 */
export function reportRun(catalogue: Catalogue, given: readonly ScenarioOutcome[], options: ReportOptions): number {
  const outcomes = given.map((outcome) => {
    if (outcome.scenario.search?.isFinite !== true) return outcome
    const record = recordOfOutcome(catalogue, outcome)
    // A shard has only some of the findings, so the result is saved when the shards are merged.
    if (options.shard === undefined) saveRecord(sourceOfScenario(outcome.scenario), record)
    return withFindings(outcome, record)
  })
  for (const outcome of outcomes) saveFailures(catalogue, outcome, options)
  const reporter = options.json === true ? 'json' : (options.reporter ?? 'terminal')
  const codes = outcomes.map((outcome) => exitCodeOf(outcome, options))
  const { codeCoverage } = options
  const rendered = (form: Reporter, style: Style): string =>
    form === 'json'
      ? JSON.stringify({ ...jsonDocument(catalogue, outcomes, options.shard), codeCoverage }, undefined, 2)
      : render(form, catalogue, outcomes, style, codes, options)
  if (options.interrupted) warn('interrupted; the results are partial.')
  const printsText = options.json !== true && (reporter === 'terminal' || options.outputFile !== undefined)
  if (codeCoverage !== undefined && (printsText || reporter !== 'json')) {
    // Before the summaries, so that the verdict comes last, and never inside a document for other programs.
    const stream = printsText ? process.stdout : process.stderr
    stream.write(codeCoverageReport(codeCoverage, styleFor(stream)))
  }
  if (options.outputFile === undefined) print(rendered(reporter, styleFor(process.stdout)))
  else {
    writeReport('--output-file', options.outputFile, rendered(reporter, { colour: 0, unicode: true }))
    print(rendered(options.json === true ? 'json' : 'terminal', styleFor(process.stdout)))
  }
  if (process.env['GITHUB_ACTIONS'] === 'true')
    reportToGithub(outcomes, reporter === 'terminal' || options.outputFile !== undefined)
  return options.interrupted ? ExitCode.interrupted : worstExitCode(codes)
}

/** Lets `petrel accept` accept the failures of a user's scenario, unless they are wanted or the sweep is partial. */
function saveFailures(
  catalogue: Catalogue,
  { scenario, request, summary }: ScenarioOutcome,
  options: ReportOptions,
): void {
  const usedIn = configOf(catalogue, scenario)
  const isPartial = options.shard !== undefined || options.interrupted
  const isWanted = options.expectFail === true || request.settings.bug !== undefined
  if (usedIn === undefined || scenario.search?.isFinite === true || isPartial || isWanted) return
  const isAltered = request.nemesis !== undefined || !isDeepStrictEqual(request.settings, scenario.defaults)
  saveSweepRecord(scenario, summary, { ...request, usedIn, isAltered })
}

function exitCodeOf({ summary }: ScenarioOutcome, { interrupted, expectFail = false }: ReportOptions): number {
  if (interrupted) return ExitCode.interrupted
  if (isDiverged(summary)) return ExitCode.diverged
  if (summary.verdict === 'unknown' || summary.runs === 0) return ExitCode.unknown
  return (summary.verdict === 'violated') === expectFail ? ExitCode.pass : ExitCode.violated
}

function render(
  reporter: Exclude<Reporter, 'json'>,
  catalogue: Catalogue,
  outcomes: readonly ScenarioOutcome[],
  style: Style,
  codes: readonly number[],
  options: ReportOptions,
): string {
  const summaries = outcomes.map(({ summary }) => summary)
  switch (reporter) {
    case 'junit':
      return junitDocument(summaries)
    case 'sarif': {
      const records = outcomes.map((outcome) => recordOfOutcome(catalogue, outcome))
      return JSON.stringify(sarifDocument(records, petrelVersion()), undefined, 2)
    }
    case 'github':
      return githubAnnotations(summaries).join('\n')
    case 'mermaid':
      return diagrams(outcomes)
    case 'terminal':
      return outcomes
        .map((outcome, index) =>
          terminalReport(
            catalogue,
            outcome,
            style,
            codes[index]!,
            outcome === outcomeOnPage(outcomes) ? options : { verbose: options.verbose === true },
          ),
        )
        .join('\n')
  }
}

function jsonDocument(
  catalogue: Catalogue,
  outcomes: readonly ScenarioOutcome[],
  shard: ReportOptions['shard'],
): object {
  const diverged = outcomes.flatMap(({ scenario, summary }) =>
    (summary.diverged ?? []).map(({ seed, event, handler }) => ({
      scenario: scenario.name,
      seed: seedText(seed),
      event,
      handler,
    })),
  )
  const token = outcomes.length === 1 ? outcomes[0]!.token : undefined
  return {
    ...runDocument(outcomes.map(({ summary }) => summary)),
    diverged,
    ...(token === undefined ? {} : { token }),
    ...(shard === undefined ? {} : { shard: shardRecord(catalogue, outcomes, shard) }),
  }
}

function shardRecord(
  catalogue: Catalogue,
  outcomes: readonly ScenarioOutcome[],
  { index, of, firstSeed, runs }: Shard & SweepRange,
): ShardRecord {
  return {
    index,
    of,
    firstSeed,
    runs: Number.isFinite(runs) ? runs : null,
    scenarios: outcomes.map(({ scenario, request, passes }) => ({
      scenario: scenario.name,
      code: codeOf(catalogue, scenario),
      order: request,
      passes: passes.map(({ strategy, merge, wallMs }) => ({ strategy, part: merge.part(), wallMs })),
    })),
  }
}

function diagrams(outcomes: readonly ScenarioOutcome[]): string {
  const all = outcomes.flatMap(({ summary, failures }) => [
    ...(isDiverged(summary) ? [sentenceDiagram(divergenceSentence(summary))] : []),
    ...failures.map(diagramOf),
  ])
  return all.length > 1 ? mermaidMarkdown(all) : (all[0] ?? NOTHING_FAILED)
}

export function diagramOf({ result }: Pick<TracedFailure, 'result'>): string {
  const violation = result.violations[0]
  if (violation === undefined || result.trace === undefined) return NOTHING_FAILED
  return mermaidDiagram(result.trace, sliceOf(result.trace, violation), violation)
}

/** Prints the failures before the summary, so that the verdict comes last. */
function terminalReport(
  catalogue: Catalogue,
  outcome: ScenarioOutcome,
  style: Style,
  exitCode: number,
  { html, verbose }: Pick<ReportOptions, 'html' | 'verbose'>,
): string {
  const { scenario, summary, failures, token } = outcome
  if (summary.runs === 0) return `${summary.scenario}: interrupted before the first run ended\n`
  if (outcome.part.check !== undefined && !isDiverged(summary)) {
    const report = operationsReportOf(outcome, storiesOf(catalogue, outcome, html))
    return reportText({ ...report, reportPath: html }, style, { isVerbose: verbose })
  }
  const context = {
    ...failingPass(summary),
    // Hashing reads all of Petrel's code, and only the report of a failure shows the result.
    codeHash: failures.length === 0 ? undefined : codeOf(catalogue, scenario),
    version: petrelVersion(),
  }
  const shown = (one: string): string => shownToken({ token: one, catalogue, scenario })
  const stories = failures
    .filter(({ failure }) => !followsNewFailure(failure))
    .slice(0, MAX_REPORTS)
    .map(({ failure, plan, result }) =>
      storyOf({ ...failure, token: shown(failure.token) }, { ...context, plan, result }),
    )
  const reports = stories.map((story) => failureReport(story, style))
  const recap = stories[0] === undefined || isDiverged(summary) ? [] : failureRecap(stories[0], style)
  const short = {
    ...summary,
    failures: summary.failures.map((failure) => ({ ...failure, token: shown(failure.token) })),
  }
  const replay = token === undefined ? [] : [`  replay      npx petrel replay ${shown(token)}\n`]
  return [
    ...divergenceLines(catalogue, outcome),
    ...reports,
    sweepSummary(short, style, exitCode, recap),
    ...replay,
  ].join('\n')
}

const MAX_DIVERGED = 10

function divergenceLines(catalogue: Catalogue, { scenario, summary, request }: ScenarioOutcome): readonly string[] {
  const { diverged = [], passes } = summary
  if (diverged.length === 0) return []
  const config = configOption(catalogue, scenario)
  const lastPass = passes.at(-1)!
  const strategy = lastPass.strategy === 'default' ? '' : ` --strategy ${lastPass.strategy}`
  const bug = request.settings.bug === undefined ? '' : ` --bug ${quoted(request.settings.bug)}`
  const lines = diverged
    .slice(0, MAX_DIVERGED)
    .map(
      ({ seed, event, handler }) =>
        `  seed ${seedText(seed)} differs at event #${event}: ${handler}\n    npx petrel run ${quoted(scenario.name)} --seed ${seedText(seed)} --verify${bug}${strategy}${config}`,
    )
  const rest = diverged.length > MAX_DIVERGED ? [`  and ${diverged.length - MAX_DIVERGED} more`] : []
  return [['NOT DETERMINISTIC: two runs of the same seed differed', ...lines, ...rest, ''].join('\n')]
}

function reportToGithub(outcomes: readonly ScenarioOutcome[], withAnnotations: boolean): void {
  const summaries = outcomes.map(({ summary }) => summary)
  const annotations = withAnnotations ? githubAnnotations(summaries) : []
  if (annotations.length > 0) print(annotations.join('\n'))
  const path = process.env['GITHUB_STEP_SUMMARY']
  if (path === undefined || path === '') return
  const usedBytes = statSync(path, { throwIfNoEntry: false })?.size ?? 0
  appendFileSync(path, githubSummary(summaries, usedBytes))
}
