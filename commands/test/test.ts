import { resolve } from 'node:path'
import type { SuiteOutcome } from '../../checks/suite-results.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { Ledger } from '../../service-checks/in-suite/check/ledger.ts'
import { isExcluded, type SuiteRules } from '../../service-checks/in-suite/check/options.ts'
import { matchesPattern } from '../../service-checks/in-suite/check/route-patterns.ts'
import { type RouteCosts, TimeBudget } from '../../service-checks/in-suite/check/time-budget.ts'
import { publishReport } from './outputs.ts'
import { SuiteProgress } from './progress.ts'
import { Reruns } from './reruns.ts'
import { readRouteCosts, saveRouteCosts } from './route-costs.ts'
import { rulesFor } from './rules.ts'
import { runSuite, type SuiteRun } from './run-suite.ts'
import type { TestOptions } from './test-options.ts'

/** Each further run gets past one route that disturbs the tests. The run after these has no trials. */
const MAX_RUNS_WITH_TRIALS = 3
const EXIT_CODES = { ok: ExitCode.pass, violated: ExitCode.violated, unknown: ExitCode.unknown } as const
/** The signals that end a process by default, apart from those of a crash and those that Node uses itself. */
const SIGNALS: readonly NodeJS.Signals[] = [
  'SIGINT',
  'SIGTERM',
  'SIGHUP',
  'SIGQUIT',
  'SIGUSR2',
  'SIGALRM',
  'SIGVTALRM',
  'SIGXCPU',
  'SIGPWR',
  'SIGBREAK',
]
/** After a signal, the copies get this long to be removed. A server that does not answer must not keep Petrel running. */
const CLEAN_UP_MS = 30_000

export async function testCommand(command: readonly string[], options: TestOptions): Promise<number> {
  const definedIn = resolve('package.json')
  const ledger = new Ledger(rulesFor(options, definedIn))
  const progress = new SuiteProgress()
  const savedCostsMs = readRouteCosts(options.name)
  const savedRoutes = Object.keys(savedCostsMs)
  for (const pattern of findUnmatchedPatterns(ledger.rules, savedRoutes))
    progress.say(`the pattern "${pattern}" matches no route of the previous check`)

  const beganMs = performance.now()
  const forecast = Object.entries(savedCostsMs).filter(
    ([route, costMs]) => costMs > 0 && !isExcluded(ledger.rules, route),
  )
  const budget = new TimeBudget(
    options.timeBudget ?? Infinity,
    Object.fromEntries(forecast),
    () => performance.now() - beganMs,
  )
  const outcome = await runUntilDecided(command, { ...options, ledger, budget, progress })
  const verdict = publishReport({ command, options, definedIn, ledger, outcome })
  if (outcome.status === 'interrupted') return ExitCode.interrupted
  if (ledger.requests > 0 && options.finding === undefined)
    saveRouteCosts(options.name, collectCosts(ledger, { ...savedCostsMs, ...budget.costsMs }))
  return EXIT_CODES[verdict]
}

/** A writing route that the budget has not reached is assumed to be as slow as the slowest. */
function collectCosts({ writingSteps, secrets }: Ledger, knownMs: RouteCosts): RouteCosts {
  const slowestMs = Math.max(0, ...Object.values(knownMs))
  const costs = Array.from(writingSteps, ([route, steps]) => {
    const costMs = steps.size === 0 ? 0 : knownMs[route] || slowestMs
    return [secrets.redact(route), Math.ceil(costMs)]
  })
  return Object.fromEntries(costs)
}

function findUnmatchedPatterns(
  { routes = [], exclude = [], retryable = [] }: SuiteRules,
  seen: readonly string[],
): string[] {
  if (seen.length === 0) return []
  return [...routes, ...exclude, ...retryable].filter(
    (pattern) => !seen.some((route) => matchesPattern(pattern, route)),
  )
}

/** Unlike in other commands, a second signal does not exit at once, because that would leave the copies behind. */
function listenForSignals(): AbortSignal {
  const controller = new AbortController()
  for (const name of SIGNALS)
    process.on(name, () => {
      controller.abort()
      setTimeout(() => process.exit(ExitCode.interrupted), CLEAN_UP_MS).unref()
    })
  return controller.signal
}

async function runUntilDecided(
  command: readonly string[],
  options: TestOptions & { readonly ledger: Ledger; readonly budget: TimeBudget; readonly progress: SuiteProgress },
): Promise<SuiteOutcome> {
  const { ledger, budget, progress } = options
  const signal = listenForSignals()
  const isStopping = (): boolean => signal.aborted || budget.leftMs < 0 || ledger.run > MAX_RUNS_WITH_TRIALS
  const control = { elapsedMs: budget.elapsedMs, isStopping, announce: () => {} }
  const reruns = new Reruns()
  const runs: SuiteRun[] = []
  let rerunPreventedBy: SuiteOutcome['rerunPreventedBy']
  progress.say('running the tests')
  while (!signal.aborted) {
    ledger.run++
    const trialsBefore = progress.trials
    const run = await runSuite(command, { ...options, control, signal, skippedFiles: reruns.skippedFiles })
    runs.push(run)
    const hadTrials = progress.trials > trialsBefore
    const isAtLimit = ledger.run >= MAX_RUNS_WITH_TRIALS
    const canCheckMore = !isStopping() && !isAtLimit && (hadTrials || ledger.run === 1)
    if (isAtLimit && ledger.unfinishedFiles.size > 0) rerunPreventedBy = 'run limit'
    const reason = reruns.follow({
      ...run,
      hadTrials,
      unfinishedFiles: canCheckMore ? ledger.unfinishedFiles : new Set(),
    })
    if (reason === undefined || signal.aborted) break
    if (options.rerun === false || run.hasCalledOutside) {
      rerunPreventedBy = options.rerun === false ? 'option' : 'outside calls'
      break
    }
    progress.announceRerun(reason, reruns.skippedFiles.length)
  }
  const { exitCode, output } = runs.at(-1)!
  const status = signal.aborted ? 'interrupted' : reruns.status
  if (status === 'failed' && options.verbose !== true) process.stderr.write(output)
  return {
    status,
    exitCode,
    runs: runs.length,
    requests: ledger.requests,
    rerunPreventedBy,
    wasStuck: runs.some((run) => run.wasStuck),
    laterCalls: [...new Set(runs.flatMap((run) => [...run.laterCalls]))].map((call) => ledger.secrets.redact(call)),
    unmatchedPatterns: findUnmatchedPatterns(ledger.rules, ledger.seenRoutes),
  }
}
