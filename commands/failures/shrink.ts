import { understood } from '../../explore/causes/understand.ts'
import { fingerprintOf } from '../../explore/run/fingerprint.ts'
import { executeRun } from '../../explore/run/run.ts'
import type { Failure, Shrunk } from '../../explore/result.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { failureReport } from '../../reports/failure/failure.ts'
import { shrinkDocument } from '../../reports/documents/json.ts'
import { storyOf } from '../../reports/failure/story.ts'
import { codeOf } from '../../runner/project/catalogue.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { tokenOf } from '../../runner/sweep/project-tokens.ts'
import { print, printJson, sendConsoleToStderr, warn } from '../../runner/terminal/output.ts'
import { ProgressLine } from '../../runner/terminal/progress.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import { openToken, shownToken, type TokenRun } from '../../runner/project/token-run.ts'
import { petrelVersion } from '../../runtime/installation/version.ts'
import { outsidePromises } from '../../nodejs/host/microtasks.ts'
import { VANISHED, VANISHED_ADVICE } from '../../reports/divergence.ts'
import type { Violation } from '../../checks/verdict.ts'
import { failureRecap } from '../../reports/failure/recap.ts'
import { controlShrinking } from '../../runner/sweep/shrink-control.ts'
import { WorkerPool } from '../../runner/sweep/worker-pool.ts'
import { listenForInterruption } from '../../runner/terminal/interruption.ts'
import { withFindingView } from '../../service-checks/reports/operations/finding-view.ts'

export interface ShrinkOptions {
  readonly config?: string
  readonly json?: boolean
}

/** Shrinks the failure of a token. Returns the exit code, which is 1 if the run fails. */
export async function shrinkCommand(given: string, options: ShrinkOptions): Promise<number> {
  const run = await openToken(given, options.config)
  sendConsoleToStderr()
  if (run.otherCode) warn(`${run.change}. Shrinking with the current code.`)
  const [violation] = (await outsidePromises(() => executeRun(run.scenario, run.content.plan))).violations
  if (violation === undefined) {
    if (run.content.wire === true)
      throw new UsageError(
        'not-shrinkable',
        'This failure occurs only with --wire, which shrinking does not support. Inspect it with `petrel replay TOKEN --full`.',
      )
    if (!run.otherCode && run.content.fingerprint !== undefined) {
      warn(`not deterministic: ${VANISHED}. ${VANISHED_ADVICE}`)
      return ExitCode.diverged
    }
    warn('this run does not fail, so there is nothing to shrink. Use petrel replay TOKEN for details.')
    return ExitCode.pass
  }
  const fingerprint = fingerprintOf(run.scenario.name, violation)
  const startedMs = performance.now()
  const { signal } = listenForInterruption()
  const smaller = await shrinkInWorker(run, violation, fingerprint, signal)
  const shrunk = await outsidePromises(() => understood(run.scenario, smaller, fingerprint, true))
  const failure = failureOf(run, shrunk, fingerprint)
  const wallMs = Math.round(performance.now() - startedMs)
  if (options.json === true) printJson(shrinkDocument(failure, shrunk, wallMs))
  else {
    const context = { wallMs, codeHash: codeOf(run.catalogue, run.scenario), version: petrelVersion() }
    const story = withFindingView(storyOf({ ...failure, token: shownToken({ ...run, token: failure.token }) }, context))
    const style = styleFor(process.stdout)
    print([failureReport(story, style), ...failureRecap(story, style)].join('\n'))
  }
  return signal.aborted ? ExitCode.interrupted : ExitCode.violated
}

/** A worker leaves this thread free to notice Ctrl+C. */
async function shrinkInWorker(
  run: TokenRun,
  violation: Violation,
  fingerprint: string,
  signal: AbortSignal,
): Promise<Shrunk> {
  const { plan, seed } = run.content
  const failure = { seed, seeds: [seed], provocations: [], fingerprint, violation, count: 1 }
  const task = { kind: 'shrink', scenario: run.scenario.name, order: { settings: plan.settings } } as const
  const pool = new WorkerPool(run.catalogue, 1)
  const progress = new ProgressLine()
  try {
    const shrunk = await controlShrinking(
      signal,
      (replays) => progress.report(`shrinking: ${replays} replays (Ctrl+C shows the smallest so far)`),
      ({ memory }) => pool.run({ ...task, input: { failure, plan, control: memory } }),
    )
    return shrunk!
  } finally {
    progress.clear()
    await pool.close()
  }
}

function failureOf({ catalogue, scenario, content }: TokenRun, shrunk: Shrunk, fingerprint: string): Failure {
  return {
    scenario: scenario.name,
    seed: content.seed,
    run: 1,
    count: 1,
    fingerprint,
    shrunk,
    violation: shrunk.result.violations[0]!,
    settings: content.plan.settings,
    token: tokenOf(catalogue, scenario, { plan: shrunk.plan, result: shrunk.result, fingerprint }),
  }
}
