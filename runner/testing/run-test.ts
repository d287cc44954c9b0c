import { hasVanished, metItsFaults } from '../../explore/run/corpus.ts'
import { executeRun } from '../../explore/run/run.ts'
import { changedDatabases, readToken, scenarioOfToken } from '../tokens/token.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { outsidePromises } from '../../nodejs/host/microtasks.ts'
import { VANISHED, VANISHED_ADVICE } from '../../reports/divergence.ts'
import { type Story, storyOf } from '../../reports/failure/story.ts'
import { safe } from '../../reports/text/text.ts'
import { recordedFrom } from '../project/token-file.ts'
import type { PortableCheck } from '../sweep/portable-check.ts'
import { print, warn } from '../terminal/output.ts'
import { styleFor } from '../terminal/style-for.ts'
import { scenarioCode } from '../vitest/code.ts'
import { type CallSite, describeDoubt, SimulationFailure } from '../vitest/failure.ts'
import { type SearchOptions, sweepInTest } from '../vitest/simulate.ts'
import type { CurrentTest } from './test-runner.ts'
import type { RunResult, SweepSummary } from '../../explore/result.ts'
import { fingerprintOf } from '../../explore/run/fingerprint.ts'
import { Coverage } from '../../explore/coverage.ts'
import type { SimulationSummary } from '../../service-checks/results/simulation-summary.ts'
import { listMatchingEntries, writeEntry } from '../../explore/run/known-entries.ts'
import { listWarnings } from '../../reports/known.ts'
import { describeChange } from '../project/dependencies.ts'
import { withVariable } from '../terminal/shell-command.ts'
import { describeOtherFailures, saveTestRecord } from '../vitest/other-failures.ts'
import { bodyHook } from '../../service-checks/script/test-machine.ts'
import { coverageLines } from '../../reports/coverage.ts'
import { plural } from '../../reports/text/words.ts'
import { undeclaredLines, withUndeclared } from '../../reports/undeclared.ts'
import { bodyHookFor, failIfUnawaited } from './runner-state.ts'
import { describePass, describeReach } from '../../reports/step-coverage.ts'
import { followsNewFailure, MAX_SHRUNK } from '../../explore/sweep/raw-failures.ts'
import { listKindsOfEffects } from '../../sim/faults/effects.ts'

export interface Job {
  readonly scenario: Scenario
  readonly options: SearchOptions & {
    readonly regressions?: readonly string[]
    readonly onSummary?: (summary: SimulationSummary) => unknown
  }
  readonly site: CallSite
  /** Set if workers can build the scenario. */
  readonly portable?: PortableCheck | undefined
  readonly test: CurrentTest
}

let previous: Promise<unknown> = Promise.resolve()

/** Concurrent tests take turns, because their runs share the clients of the test file and the database servers. */
export async function runTest(job: Job, search = sweep): Promise<void> {
  const { state } = job.test
  const turn = previous.then(() => {
    bodyHook.current = state && bodyHookFor(state)
    return run(job, search).finally(() => (bodyHook.current = undefined))
  })
  previous = turn.catch(() => {})
  const unawaited = new SimulationFailure(
    'The test ended before its simulation had. Return or await the promise.',
    job.site,
  )
  await (state === undefined ? turn : failIfUnawaited(state, unawaited, turn))
}

async function run(job: Job, search: typeof sweep): Promise<void> {
  const { scenario, options, site } = job
  const code = await scenarioCode(scenario, site.file)
  const requested = process.env['PETREL_REPLAY']
  if (requested) {
    const { token } = recordedFrom(requested)
    if (scenarioOfToken(token) === scenario.name) return await replay(job, token, code)
    warn(`PETREL_REPLAY belongs to another test, so ${scenario.name} runs as usual.`)
  }
  for (const given of options.regressions ?? []) await replay(job, regressionToken(given), code)
  await search(job, code)
}

/** A finding's report names a file that holds its token. */
function regressionToken(given: string): string {
  return given.endsWith('.token') ? recordedFrom(given).token : given
}

async function sweep(job: Job, codeHash: string): Promise<void> {
  const { scenario, options, test } = job
  const { summary, failures } = await sweepInTest(scenario, options, codeHash, test.signal)
  const { runs, wallMs } = summary
  saveTestRecord(scenario, summary, options, job.site, test.title ?? scenario.name)
  if (failures.length === 0) return await conclude(job, summary)
  await passSummary(job, summary)
  const leading = failures.filter(({ failure }) => !followsNewFailure(failure))
  // Each failure of a script test gets a whole report.
  const reported = scenario.scripted === true ? leading : leading.slice(0, MAX_SHRUNK)
  const stories = reported.map(({ failure, plan, result }) =>
    storyOf(failure, { plan, result, runs, wallMs, codeHash }),
  )
  const commandWith = ({ PETREL_ALL_FAILURES }: { readonly PETREL_ALL_FAILURES: string }): string =>
    withVariable('PETREL_ALL_FAILURES', PETREL_ALL_FAILURES, test.command)
  throw await errorOf(job, stories, describeOtherFailures(summary, options, commandWith))
}

/** Only a script test has a coverage, but `onSummary` learns of the known failures of any scenario. */
function coverageOf({ coverage, known, runs }: SweepSummary): SimulationSummary | undefined {
  return coverage ?? (known && new Coverage({ runs, known }, undefined).summary())
}

/** Calls `onSummary` for a failed test. Its errors are only warnings, so that they do not hide the failure. */
export async function passSummary({ options }: Job, summary: SweepSummary): Promise<void> {
  const coverage = coverageOf(summary)
  try {
    if (coverage !== undefined) await options.onSummary?.(coverage)
  } catch (error) {
    warn(`onSummary threw ${String(error)}`)
  }
}

/** Ends a test in which no run has failed. `report` replaces the lines about its coverage. */
export async function conclude(
  { scenario, options, site }: Job,
  summary: SweepSummary,
  report?: readonly string[],
): Promise<void> {
  const { coverage, runs } = summary
  const exercised = coverageOf(summary)
  const style = styleFor({})
  const lines = report ?? (coverage === undefined ? [] : coverageLines(coverage, style))
  if (exercised !== undefined) await options.onSummary?.(exercised)
  const message = describeDoubt(summary)
  if (message !== undefined)
    throw new SimulationFailure(
      withUndeclared([safe(message, style), ...lines].join('\n') + describeReach(summary, style), coverage, style),
      site,
    )
  if (coverage?.undeclared !== undefined) warn(undeclaredLines(coverage, style).join('\n'))
  if (coverage !== undefined && options.onSummary === undefined)
    warn([safe(`${scenario.name} passed ${plural(runs, 'run')}`, style), ...lines].join('\n'))
  const tried = describePass(summary, style)
  if (tried !== undefined) warn(tried)
  for (const warning of listWarnings(summary)) warn(safe(`${scenario.name}: warning: ${warning}`, style))
}

async function replay(job: Job, token: string, codeHash: string): Promise<void> {
  const { scenario, site } = job
  const content = readToken(scenario, token)
  const { plan, seed } = content
  const otherDatabases = changedDatabases(scenario, content)
  if (otherDatabases !== undefined) warn(`${scenario.name}: ${otherDatabases}`)
  await scenario.prepare?.()
  const result = await outsidePromises(() => executeRun(scenario, plan, { trace: true }))
  const [violation] = result.violations
  const fingerprint = violation && fingerprintOf(scenario.name, violation)
  const isRegression = job.options.regressions?.some((given) => regressionToken(given) === token) === true
  const circumstances = { faultKinds: faultKindsOf(result), isSecondary: result.passed !== undefined }
  if (isRegression && violation && listMatchingEntries(scenario, violation, circumstances).length > 0) return
  if (violation !== undefined)
    await fail(job, { scenario: scenario.name, seed, token, violation, plan, result, codeHash, fingerprint })
  if (process.env['PETREL_REPLAY'])
    for (const line of (await import('../../reports/activity/terminal.ts')).outputLines(result.trace, styleFor({})))
      print(line)
  if (result.verdict !== 'ok')
    throw new SimulationFailure(`${scenario.name}: the verdict is unknown: ${result.reason}`, site)
  if (!metItsFaults(content, result))
    warn(
      `${scenario.name}: the replay passed, but some of its faults no longer apply. Run all seeds to confirm the fix.`,
    )
  if (!isRegression && hasVanished(content, result) && describeChange(scenario, content, codeHash) === undefined)
    warn(`${scenario.name} may not be deterministic: ${VANISHED}. ${VANISHED_ADVICE}`)
}

function faultKindsOf(result: RunResult | undefined): readonly string[] {
  return listKindsOfEffects(Object.keys(result?.faults ?? {}))
}

export async function fail(job: Job, ...stories: readonly Story[]): Promise<never> {
  throw await errorOf(job, stories, '')
}

async function errorOf(
  { scenario, test, site }: Job,
  stories: readonly Story[],
  ending: string,
): Promise<SimulationFailure> {
  const { reportFailure } = await import('../vitest/report.ts')
  const reports = stories.length > 1 ? [`${scenario.name} has ${stories.length} different failures.\n`] : []
  for (const story of stories) {
    const entry = writeEntry({
      fingerprint: story.fingerprint!,
      faultKinds: faultKindsOf(story.result),
      isSecondary: false,
    })
    const hint = scenario.search?.isFinite === true ? '' : `\n  To search past this failure, add known: ['${entry}'].\n`
    reports.push((await reportFailure(scenario, story, test.command)) + hint)
  }
  const { failureOfStory, reportedFinding } = await import('../../service-checks/reports/findings/report.ts')
  return new SimulationFailure(
    reports.join('\n') + ending,
    site,
    stories.flatMap((story) => reportedFinding(failureOfStory(story)) ?? []),
  )
}
