import { performance } from 'node:perf_hooks'
import { planRun } from '../../explore/plan/plan-run.ts'
import type { RunResult, SweepSummary } from '../../explore/result.ts'
import { thinCheckpoints } from '../../explore/run/token-content.ts'
import { writeToken } from '../tokens/token.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { Coverage } from '../../explore/coverage.ts'
import { partOf, SweepMerge, type SweepPart, type SweepRequest, type SweepTotals } from '../../explore/sweep/sweep.ts'
import type { StateExperiment } from '../../service-checks/journeys/check/state-check.ts'
import type { Experiment } from '../../service-checks/search/data/trial.ts'
import type { Story } from '../../reports/failure/story.ts'
import type { CheckReport } from '../../service-checks/reports/findings/report.ts'
import { printable } from '../../reports/text/text.ts'
import { recipesFrom, savedToken } from '../project/report-files.ts'
import { reportsFolder } from '../project/saved-page.ts'
import { finiteSweep } from '../sweep/finite.ts'
import { warn } from '../terminal/output.ts'
import { TestProgress } from '../terminal/progress.ts'
import { styleFor } from '../terminal/style-for.ts'
import { SimulationFailure } from '../vitest/failure.ts'
import { seedRange } from '../vitest/options.ts'
import { Turns } from '../sweep/in-process.ts'
import { withVariable } from '../terminal/shell-command.ts'
import { CheckThreads } from './check-threads.ts'
import { conclude, fail, type Job, passSummary } from './run-test.ts'
import { passTotalsOf } from '../../explore/sweep/later-passes.ts'
import type { ReportedFinding } from '../../service-checks/results/operation-results.ts'
import type { SimulationSummary } from '../../service-checks/results/simulation-summary.ts'

/** Runs a check of operations in a test, and reports all its findings together. */
export async function sweepOperations(job: Job, codeHash: string): Promise<void> {
  const { scenario, options, test, site } = job
  const startedMs = performance.now()
  const request = { settings: scenario.defaults }
  const merge = new SweepMerge(scenario, request.settings)
  const turns = new Turns(test.signal)
  const progress = new TestProgress(scenario.name)
  const stories = new Map<string, Story>()
  const run = async (planned: SweepRequest, position: number): Promise<SweepPart> => {
    const plan = planRun(scenario, position, request.settings, planned)
    const experiment = plan.script!.experiment as Experiment
    const trace = experiment.confirms !== undefined
    const showProgress = (): void => progress.show(() => plan.script!.progress!)
    const runHere = (isTraced: boolean): Promise<RunResult> =>
      threads.here(() => turns.run(scenario, plan, { trace: isTraced }, showProgress))
    // The report of a finding needs the whole trace, which does not leave a worker.
    const isReport = trace && (experiment as StateExperiment).defersFinding !== true
    const remote = isReport ? undefined : threads.inWorker(planned, position)
    const first = remote === undefined ? await runHere(trace) : undefined
    const part = first === undefined ? await remote! : partOf(first, position, plan)
    const [failure] = part.failures
    if (failure === undefined || stories.has(failure.fingerprint)) return part
    const result = trace && first !== undefined ? first : await runHere(true)
    const common = { scenario: scenario.name, seed: plan.seed, plan, fingerprint: failure.fingerprint }
    const token = writeToken(scenario, {
      ...common,
      code: codeHash,
      traceHash: result.traceHash,
      checkpoints: thinCheckpoints(result.checkpoints),
    })
    const replay = withVariable('PETREL_REPLAY', savedToken(scenario.name, token), test.command)
    stories.set(failure.fingerprint, {
      ...common,
      result,
      violation: result.violations[0] ?? failure.violation,
      token,
      replay,
      next: [],
      codeHash,
    })
    return part
  }
  const { recordOfSweep, saveRecord, sourceOfScenario } = await import('../project/check-records.ts')
  // Otherwise a check that throws or times out would leave its earlier result.
  saveRecord(
    sourceOfScenario(scenario),
    recordOfSweep(scenario, { verdict: 'unknown', reason: 'the check did not finish' }),
  )
  await scenario.prepare?.()
  const announce = (text: string): void => warn(printable(`${scenario.name}: ${text}`, styleFor({})))
  // A test runner that aborts a test no longer waits for its report, so `turns` then throws.
  const isInterrupted = (): boolean => false
  const sweepJob = {
    scenario,
    request,
    range: seedRange(options),
    run,
    announce,
    isInterrupted,
    get parallel() {
      return threads.parallel
    },
  }
  const threads = new CheckThreads(job.portable)
  await finiteSweep(sweepJob, merge).finally(() => threads.close())
  const { failureOfStory, reportedFinding, worstFirst } =
    await import('../../service-checks/reports/findings/report.ts')
  const totals = merge.totals()
  const inOrder = totals.failures.map(({ fingerprint }) => stories.get(fingerprint)!)
  const ranked = worstFirst(inOrder)
  const findings = ranked.flatMap((story) => reportedFinding(failureOfStory(story)) ?? [])
  const coverage = new Coverage(merge.part(), scenario.search)
  const wallMs = performance.now() - startedMs
  const summary = summaryOf(totals, findings, wallMs)
  saveRecord(sourceOfScenario(scenario), recordOfSweep(scenario, summary, ranked, coverage.check))
  if (coverage.check === undefined) {
    // The services or the setup have failed, so there are no routes to show.
    return inOrder.length === 0 ? await conclude(job, summary) : await fail(job, ...inOrder)
  }
  const { reportBody, reportText } = await import('../../service-checks/reports/findings/text.ts')
  const report = await writeReports(scenario, ranked, coverage)
  const style = { colour: 0, unicode: styleFor({}).unicode } as const
  const detail = { isVerbose: process.env['PETREL_VERBOSE'] === '1', verboseSwitch: 'PETREL_VERBOSE=1' }
  if (summary.verdict !== 'violated') {
    // `conclude` prints the reason for UNKNOWN, and the warnings of a pass.
    const withoutSummary = {
      ...report,
      problems: [],
      warnings: summary.verdict === 'ok' ? [] : report.warnings,
    }
    return await conclude(job, summary, ['', ...reportBody(withoutSummary, style, detail)])
  }
  await passSummary(job, summary)
  throw new SimulationFailure(reportText(report, style, detail), site, findings)
}

function summaryOf(totals: SweepTotals, findings: readonly ReportedFinding[], wallMs: number): SweepSummary {
  const coverage: SimulationSummary | undefined = totals.coverage && { ...totals.coverage, findings }
  return { ...totals, failures: [], wallMs, passes: [passTotalsOf('default', totals, wallMs)], coverage }
}

async function writeReports(scenario: Scenario, stories: readonly Story[], coverage: Coverage): Promise<CheckReport> {
  const { writeHtml, writePage } = await import('../vitest/report.ts')
  const { reportPage } = await import('../../service-checks/reports/findings/page.ts')
  const { simulatedReport } = await import('../../service-checks/reports/findings/report.ts')
  const findings: Story[] = []
  for (const story of stories) findings.push({ ...story, reportPath: await writePage(scenario, story) })
  const report = simulatedReport(scenario.name, coverage, findings)!
  const reportPath = await writeHtml(scenario, `findings ${findings[0]?.token ?? scenario.search?.definedIn}`, () =>
    reportPage({ ...report, recipes: recipesFrom(reportsFolder()) }),
  )
  return { ...report, reportPath, recipes: recipesFrom('.') }
}
