import { resolve } from 'node:path'
import type { SuiteOutcome } from '../../checks/suite-results.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { listenForInterruption } from '../../runner/terminal/interruption.ts'
import { Ledger } from '../../service-checks/in-suite/check/ledger.ts'
import { publishReport } from './outputs.ts'
import { SuiteProgress } from './progress.ts'
import { rulesFor } from './rules.ts'
import { runSuite } from './run-suite.ts'
import type { TestOptions } from './test-options.ts'

/** Each further run gets past one route that disturbs the tests. The run after these has no trials. */
const MAX_RUNS_WITH_TRIALS = 3
const EXIT_CODES = { ok: ExitCode.pass, violated: ExitCode.violated, unknown: ExitCode.unknown } as const

export async function testCommand(command: readonly string[], options: TestOptions): Promise<number> {
  const definedIn = resolve('package.json')
  const ledger = new Ledger(rulesFor(options, definedIn))
  const outcome = await runUntilDecided(command, ledger, options)
  const verdict = publishReport({ command, options, definedIn, ledger, outcome })
  return outcome.status === 'interrupted' ? ExitCode.interrupted : EXIT_CODES[verdict]
}

/** Trials cannot restore memory, so only a run without them shows whether a failure is the suite's own. */
async function runUntilDecided(
  command: readonly string[],
  ledger: Ledger,
  options: TestOptions,
): Promise<SuiteOutcome> {
  const { signal } = listenForInterruption()
  const { timeBudget: budgetMs = Infinity } = options
  const beganMs = performance.now()
  const progress = new SuiteProgress()
  const elapsedMs = (): number => performance.now() - beganMs
  const isStopping = (): boolean => signal.aborted || elapsedMs() > budgetMs || ledger.run > MAX_RUNS_WITH_TRIALS
  const control = { elapsedMs, isStopping, announce: () => {} }
  let hasFailedBefore = false
  for (;;) {
    const [runs, trialsBefore] = [++ledger.run, progress.trials]
    const hasRunTrials = (): boolean => progress.trials > trialsBefore
    progress.say(
      runs === 1 ? 'running the tests' : 'trials may have disturbed the tests, so they run again without those trials',
    )
    const { exitCode, output, hasCalledOutside } = await runSuite(command, {
      ...options,
      ledger,
      control,
      progress,
      signal,
      hasRunTrials,
    })
    const ended = (status: SuiteOutcome['status']): SuiteOutcome => ({
      status,
      exitCode,
      runs,
      requests: ledger.requests,
    })
    if (signal.aborted) return ended('interrupted')
    const mayRepeat = hasRunTrials() && !hasCalledOutside
    if (exitCode === 0 && !(mayRepeat && ledger.hasWorkLeft && !isStopping()))
      return ended(hasFailedBefore ? 'disturbed' : 'passed')
    hasFailedBefore ||= exitCode !== 0
    if (mayRepeat) continue
    if (hasRunTrials()) return ended('undecided')
    if (options.verbose !== true) process.stderr.write(output)
    return ended('failed')
  }
}
