import { existsSync, realpathSync } from 'node:fs'
import { resolve } from 'node:path'
import { setFlagsFromString } from 'node:v8'
import type { SuiteOutcome } from '../../service-checks/results/suite-results.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { checkOutputFile } from '../../runner/terminal/output-file.ts'
import { Ledger } from '../../service-checks/in-suite/check/ledger.ts'
import { isExcluded, type SuiteRules } from '../../service-checks/in-suite/check/options.ts'
import { matchesPattern } from '../../service-checks/in-suite/check/route-patterns.ts'
import { belongsToShard } from '../../service-checks/in-suite/check/shards.ts'
import { type RouteCosts, TimeBudget } from '../../service-checks/in-suite/check/time-budget.ts'
import { findOthersInCommand } from '../../service-checks/agent/programs/commands.ts'
import { CacheFile } from './cache-file.ts'
import { EXIT_CODES, isPartial, publishReport } from './outputs.ts'
import { SuiteProgress } from './progress.ts'
import { Reruns } from './reruns.ts'
import { readRouteCosts, saveRouteCosts } from './route-costs.ts'
import { rulesFor } from './rules.ts'
import { type Ending, type RunOptions, runSuite, runWithoutAgent, type SuiteRun } from './run-suite.ts'
import type { TestOptions } from './test-options.ts'
import { estimateTimeLeft } from './time-left.ts'

/** Each further run gets past one route that disturbs the tests. The run after these has no trials. */
const MAX_RUNS_WITH_TRIALS = 3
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
/**
 * How far the heap may grow between collections. By default V8 lets the heap grow to four times its live size, and the
 * rows of a database stay alive.
 */
const HEAP_GROWTH_PERCENT = 40

export async function testCommand(command: readonly string[], options: TestOptions): Promise<number> {
  setFlagsFromString(`--heap-growing-percent=${HEAP_GROWTH_PERCENT}`)
  const definedIn = resolve('package.json')
  checkOutputFile(options.outputFile)
  const onlyFiles = options.file?.map(resolveTestFile)
  const ledger = new Ledger(rulesFor(options, definedIn))
  const cache = options.cache === true ? new CacheFile(options.name, command, definedIn, ledger) : undefined
  const progress = new SuiteProgress()
  const savedCostsMs = readRouteCosts(options.name)
  const savedRoutes = Object.keys(savedCostsMs)
  for (const pattern of findUnmatchedPatterns(ledger.rules, savedRoutes))
    progress.say(`the pattern "${pattern}" matches no route of the previous check`)

  const beganMs = performance.now()
  const forecast = Object.entries(savedCostsMs).filter(
    ([route, costMs]) => costMs > 0 && !isExcluded(ledger.rules, route) && belongsToShard([route], options.shard),
  )
  const budget = new TimeBudget(
    options.timeBudget ?? Infinity,
    Object.fromEntries(forecast),
    () => performance.now() - beganMs,
  )
  progress.estimate = () => estimateTimeLeft(ledger, budget)
  const outcome = await runUntilDecided(command, {
    ...options,
    ledger,
    budget,
    progress,
    onlyFiles,
    results: cache?.results,
  })
  progress.finish()
  // The tests that an interruption has cut off may reach any route.
  const routeCoverage =
    outcome.status === 'interrupted' ? undefined : ledger.declaredRoutes.compareWith(ledger.seenRoutes)
  const check = { command, options, outcome, routeCoverage, rules: ledger.rules, summary: ledger.summarize() }
  const verdict = publishReport(check, ledger)
  cache?.save()
  if (outcome.status === 'interrupted') return ExitCode.interrupted
  // A reused route has cost nothing, but may need its time again.
  const measuredCosts = Object.entries(budget.costsMs).filter(([, costMs]) => costMs > 0)
  if (ledger.requests > 0 && !isPartial(options))
    saveRouteCosts(options.name, collectCosts(ledger, { ...savedCostsMs, ...Object.fromEntries(measuredCosts) }))
  return EXIT_CODES[verdict]
}

function resolveTestFile(path: string): string {
  if (existsSync(path)) return realpathSync(path)
  throw new UsageError('no-such-file', `--file ${path}: there is no such file.`)
}

/**
 * Returns the cost of each route, for the next check. A writing route that the budget has not reached is assumed to be
 * as slow as the slowest.
 */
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

/**
 * Returns a signal that aborts when the process is told to stop. Unlike in other commands, a second signal does not
 * exit at once, because that would leave the copies behind.
 */
function listenForSignals(): AbortSignal {
  const controller = new AbortController()
  for (const name of SIGNALS)
    process.on(name, () => {
      controller.abort()
      setTimeout(() => process.exit(ExitCode.interrupted), CLEAN_UP_MS).unref()
    })
  return controller.signal
}

function findRerunObstacle(
  { rerun }: TestOptions,
  { hasCalledOutside }: SuiteRun,
  otherPrograms: ReadonlySet<string>,
): SuiteOutcome['rerunPreventedBy'] {
  if (rerun === false) return 'option'
  if (hasCalledOutside) return 'outside calls'
  return rerun === undefined && otherPrograms.size > 0 ? 'other programs' : undefined
}

async function runUntilDecided(
  command: readonly string[],
  options: TestOptions &
    Pick<RunOptions, 'ledger' | 'budget' | 'onlyFiles' | 'results'> & { readonly progress: SuiteProgress },
): Promise<SuiteOutcome> {
  const { ledger, budget, progress } = options
  const signal = listenForSignals()
  const isStopping = (): boolean => signal.aborted || budget.leftMs < 0 || ledger.run > MAX_RUNS_WITH_TRIALS
  const control = { elapsedMs: budget.elapsedMs, isStopping, announce: () => {} }
  const reruns = new Reruns(options.onlyFiles)
  const runs: SuiteRun[] = []
  let rerunPreventedBy: SuiteOutcome['rerunPreventedBy']
  const otherPrograms = new Set(findOthersInCommand(command, process.env['PATH'] ?? ''))
  let plainRun: Ending | undefined
  progress.say('running the tests')
  while (!signal.aborted) {
    ledger.run++
    const trialsBefore = progress.trials
    const { skippedFiles, onlyFiles } = reruns
    const run = await runSuite(command, { ...options, control, signal, skippedFiles, onlyFiles })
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
    for (const program of run.otherPrograms) otherPrograms.add(program)
    const obstacle = findRerunObstacle(options, run, otherPrograms)
    if (obstacle !== undefined) {
      rerunPreventedBy = obstacle
      break
    }
    progress.announceRerun(reason, reruns.skippedFiles.length)
    if (reason !== 'fails without trials') continue
    plainRun = await runWithoutAgent(command, { ...options, signal })
    break
  }
  const lastRun = runs.at(-1)!
  const ownFailure = plainRun?.exitCode === 0 ? undefined : plainRun
  const { exitCode, output } = ownFailure ?? lastRun
  const statusOfRuns = ownFailure === undefined ? reruns.status : 'failed'
  const status = signal.aborted ? 'interrupted' : statusOfRuns
  const hasFailed = status === 'failed' || status === 'undecided'
  if (hasFailed && options.verbose !== true) process.stderr.write(output)
  const unsupported = runs.flatMap((run) => run.unsupportedPackages)
  const listCalls = (kind: 'laterCalls' | 'withheldCalls'): string[] =>
    [...new Set(runs.flatMap((run) => [...run[kind]]))].map((call) => ledger.secrets.redact(call))
  return {
    status,
    exitCode,
    runs: runs.length + (plainRun === undefined ? 0 : 1),
    failedTests: hasFailed ? Array.from(lastRun.failedTests, (name) => ledger.secrets.redact(name)) : undefined,
    passesWithoutAgent: plainRun && plainRun.exitCode === 0,
    unsupportedPackages: [...new Map(unsupported.map((one) => [JSON.stringify(one), one])).values()],
    requests: ledger.requests,
    testFiles: runs[0]!.fileResults.size,
    rerunPreventedBy,
    unwatchedPrograms: Array.from(otherPrograms, (program) => ledger.secrets.redact(program)),
    skippedSearches: ledger.repeatedSearches.skipped.size,
    skippedPairs: ledger.skippedPairs,
    withoutSiblings: ledger.routesWithoutSiblingRace.map((route) => ledger.secrets.redact(route)),
    droppedIndexes: [...ledger.droppedIndexes.values()],
    wasStuck: runs.some((run) => run.wasStuck),
    laterCalls: listCalls('laterCalls'),
    withheldCalls: listCalls('withheldCalls'),
    unmatchedPatterns: findUnmatchedPatterns(ledger.rules, ledger.seenRoutes),
    unmatchedRoutes: findUnmatchedPatterns({ ...ledger.rules, exclude: [] }, ledger.seenRoutes),
  }
}
