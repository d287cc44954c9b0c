import { fingerprintOf } from '../../explore/run/fingerprint.ts'
import type { VerdictName, Violation } from '../../checks/verdict.ts'
import type { FaultKind } from '../../sim/faults/faults.ts'
import type { StrategyName } from '../../explore/strategies/names.ts'
import type { Scenario, Settings } from '../../explore/scenario/scenario.ts'
import { quoted } from '../../reports/text/quoted.ts'
import { colours, columnsOf, type Style } from '../../reports/text/style.ts'
import { safe, wrap } from '../../reports/text/text.ts'
import { count, duration, plural, seedText } from '../../reports/text/words.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { print, printJson, warn } from '../../runner/terminal/output.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import { evidenceOf } from '../../runner/chaos/judge.ts'
import { INSTEAD } from '../../runner/chaos/real.ts'
import type { ChaosRun } from '../../runner/chaos/run.ts'
import { describeMissingFaults } from '../../explore/sweep/fault-evidence.ts'
import { describeDoubt } from '../../checks/remarks.ts'
import { listDoubts, listNotJudged } from './doubts.ts'

export interface ChaosReport {
  readonly settings: Settings
  readonly json: boolean
  readonly interrupted: boolean
  readonly expectFail: boolean
  readonly strategy: StrategyName
  readonly nemesis: readonly FaultKind[] | undefined
  /** True for `--https` runs, which have no simulated equivalent. */
  readonly isHttps?: boolean
}

interface Failure {
  readonly seed: number
  readonly violation: Violation
  readonly fingerprint: string
  readonly count: number
  readonly history: string
  /** The command that runs the same plan in simulation, or again on real processes. */
  readonly again: { readonly verb: 'simulate' | 'repeat'; readonly command: string }
}

interface Outcome {
  readonly verdict: VerdictName
  readonly reason: string | undefined
  /** The number of runs in which each entry of `known` has accepted a violation. */
  readonly known: { readonly [entry: string]: number }
  readonly notJudged: readonly string[]
  readonly failures: readonly Failure[]
  readonly operations: { readonly ok: number; readonly fail: number; readonly info: number; readonly medianOk: number }
  readonly made: { readonly [kind: string]: number }
  readonly madeInstead: { readonly [kind: string]: number }
  readonly notMade: { readonly [kind: string]: number }
}

/** Prints the results and returns the exit code. */
export function reportChaos(scenario: Scenario, runs: readonly ChaosRun[], how: ChaosReport): number {
  const outcome = outcomeOf(scenario, runs, how)
  const exitCode = exitCodeOf(outcome, how)
  if (how.interrupted) warn('interrupted; showing partial results.')
  if (how.json) printJson(documentOf(scenario, runs, outcome))
  else print(textOf(scenario, runs, outcome, exitCode, styleFor(process.stdout)))
  return exitCode
}

function exitCodeOf({ verdict }: Outcome, { interrupted, expectFail }: ChaosReport): number {
  if (interrupted) return ExitCode.interrupted
  if (verdict === 'unknown') return ExitCode.unknown
  return (verdict === 'violated') === expectFail ? ExitCode.pass : ExitCode.violated
}

function outcomeOf(scenario: Scenario, runs: readonly ChaosRun[], how: ChaosReport): Outcome {
  const failures = failuresOf(scenario, runs, how)
  const counts = runs.map(({ operations }) => operations.ok).sort((one, other) => one - other)
  const medianOk = counts[counts.length >> 1] ?? 0
  const wanted = evidenceOf(scenario, how.settings)
  const gap =
    runs.find(({ verdict }) => verdict === 'unknown')?.reason ??
    (medianOk < wanted
      ? `no evidence: only ${medianOk} operations succeeded in the median run, but ${scenario.name} requires ${wanted}; ${how.interrupted ? 'the run was interrupted' : adviceFor(runs, how.settings.clients, scenario.defaults.clients)}`
      : missingFaultsReason(scenario, runs, how))
  const reasons = [...(gap === undefined ? [] : [gap]), ...listDoubts(scenario, runs, how).map(describeDoubt)]
  const reason = reasons.length === 0 ? undefined : reasons.join(' ')
  const sum = (kind: 'ok' | 'fail' | 'info') => runs.reduce((total, { operations }) => total + operations[kind], 0)
  return {
    verdict: failures.length > 0 ? 'violated' : reason === undefined ? 'ok' : 'unknown',
    reason,
    known: countKnown(scenario, runs),
    notJudged: listNotJudged(scenario, how.settings),
    failures,
    operations: { ok: sum('ok'), fail: sum('fail'), info: sum('info'), medianOk },
    made: summed(runs.map(({ made }) => made)),
    madeInstead: summed(runs.map(({ madeInstead }) => madeInstead)),
    notMade: summed(runs.map(({ notMade }) => notMade)),
  }
}

/** Real runs are few, and their plans are full of faults, so even one run without any is not put down to chance. */
function missingFaultsReason(scenario: Scenario, runs: readonly ChaosRun[], how: ChaosReport): string | undefined {
  if (scenario.evidence === 0) return undefined
  const effects = runs.flatMap(({ made, madeInstead }) => [...made.keys(), ...madeInstead.keys()])
  const gap = describeMissingFaults({ menu: scenario.faults, nemesis: how.nemesis, runs: runs.length, effects })
  return gap && `no evidence: ${gap}`
}

function countKnown({ known = [] }: Scenario, runs: readonly ChaosRun[]): Outcome['known'] {
  const runsWith = (entry: string): number => runs.filter((run) => run.known?.includes(entry)).length
  return Object.fromEntries(known.map(String).map((entry) => [entry, runsWith(entry)]))
}

/** A system that refuses most operations, or leaves them unanswered among many clients, is not short of time. */
export function adviceFor(
  runs: readonly Pick<ChaosRun, 'operations'>[],
  clients: number,
  simulatedClients: number,
): string {
  const isUsual = (holds: (operations: ChaosRun['operations']) => boolean): boolean =>
    2 * runs.filter(({ operations }) => holds(operations)).length > runs.length
  if (isUsual(({ ok, fail, info }) => fail > ok + info))
    return 'most operations were rejected: if clients conflict with each other, lower --clients'
  if (clients > simulatedClients && isUsual(({ ok, fail, info }) => fail + info > ok))
    return `most operations of the ${clients} clients did not succeed: if they conflict with each other, try --clients ${simulatedClients} as in simulation, and keep that in real.clients`
  return 'increase --duration or use a less busy host'
}

function failuresOf(scenario: Scenario, runs: readonly ChaosRun[], how: ChaosReport): readonly Failure[] {
  const failures = new Map<string, Failure>()
  for (const { seed, violations, historyFile } of runs) {
    const [violation] = violations
    if (violation === undefined) continue
    const fingerprint = fingerprintOf(scenario.name, violation)
    const again = {
      verb: how.isHttps === true ? 'repeat' : 'simulate',
      command: commandFor(scenario, seed, how),
    } as const
    const first = { seed, violation, fingerprint, count: 0, history: historyFile, again }
    const known = failures.get(fingerprint) ?? first
    failures.set(fingerprint, { ...known, count: known.count + 1 })
  }
  return [...failures.values()]
}

/** The command that repeats the plan of a seed, in simulation if possible. */
function commandFor(
  { name, defaults }: Scenario,
  seed: number,
  { settings, strategy, nemesis, isHttps }: ChaosReport,
): string {
  const { nodes, clients, operations, durationMs, bug } = settings
  const other = (option: string, value: number, usual: number, unit = ''): readonly string[] =>
    value === usual ? [] : [`--${option} ${value}${unit}`]
  return [
    isHttps === true
      ? `petrel chaos ${quoted(name)} --https --seed ${seedText(seed)}`
      : `petrel run ${quoted(name)} --seed ${seedText(seed)} --strategy ${strategy}`,
    ...other('nodes', nodes, defaults.nodes),
    ...other('clients', clients, defaults.clients),
    ...other('operations', operations, defaults.operations),
    ...other('duration', durationMs, defaults.durationMs, 'ms'),
    ...(nemesis === undefined ? [] : [`--nemesis ${nemesis.join()}`]),
    ...(bug === undefined ? [] : [`--bug ${quoted(bug)}`]),
  ].join(' ')
}

function summed(all: readonly ReadonlyMap<string, number>[]): { readonly [kind: string]: number } {
  const sums: { [kind: string]: number } = {}
  for (const [kind, times] of all.flatMap((one) => [...one])) sums[kind] = (sums[kind] ?? 0) + times
  return sums
}

function documentOf(scenario: Scenario, runs: readonly ChaosRun[], outcome: Outcome): object {
  const { verdict, reason, operations, failures, made, madeInstead, notMade } = outcome
  return {
    schema: 1,
    command: 'chaos',
    scenario: scenario.name,
    verdict,
    ...(reason === undefined ? {} : { reason }),
    ...(Object.keys(outcome.known).length > 0 && { known: outcome.known }),
    firstSeed: seedText(runs[0]?.seed ?? 0),
    runs: runs.length,
    events: runs.reduce((sum, { events }) => sum + events, 0),
    virtualMs: 0,
    wallMs: runs.reduce((sum, { wallMs }) => sum + wallMs, 0),
    // No two runs on real processes are the same.
    traceHash: null,
    operations,
    failures: failures.map(({ seed, violation, fingerprint, count: times, history, again }) => ({
      scenario: scenario.name,
      seed: seedText(seed),
      property: violation.property,
      shape: violation.shape,
      summary: violation.summary,
      because: violation.because,
      fingerprint,
      count: times,
      token: null,
      history,
      [again.verb]: again.command,
    })),
    sometimes: {},
    faults: made,
    notForReal: { instead: madeInstead, left: notMade },
    notJudged: outcome.notJudged,
    histories: runs.flatMap(({ historyFile }) => (historyFile === '' ? [] : [historyFile])),
  }
}

const WORDS = { ok: 'PASS', violated: 'FAIL', unknown: 'UNKNOWN' } as const

function textOf(
  scenario: Scenario,
  runs: readonly ChaosRun[],
  outcome: Outcome,
  exitCode: number,
  style: Style,
): string {
  const { verdict, operations } = outcome
  const colour = colours(style)
  const word = WORDS[verdict]
  const paint = { ok: colour.bold.green, violated: colour.bold.red, unknown: colour.bold.yellow }[verdict]
  const wallMs = runs.reduce((sum, run) => sum + run.wallMs, 0)
  const seeds = runs.map(({ seed }) => seedText(seed))
  const range = seeds.length > 1 ? `seeds ${seeds[0]} to ${seeds.at(-1)}` : `seed ${seeds[0] ?? 'none'}`
  const lines = [
    `${paint(word)} ${scenario.name}  ${plural(runs.length, 'run')} on real processes, ${range}, in ${duration(wallMs)}`,
    '',
    `  operations  ${count(operations.ok)} ok, ${count(operations.fail)} failed, ${count(operations.info)} unknown`,
    '',
    `  faults      ${
      Object.entries(outcome.made)
        .map(([kind, times]) => `${kind} ${count(times)}`)
        .join(', ') || 'none'
    }`,
    ...notForReal(outcome),
    ...(outcome.notJudged.length === 0 ? [] : [`  not judged  only in simulation: ${outcome.notJudged.join('; ')}`]),
    ...listSeenKnown(outcome).map(([entry, times]) => `  known       ${entry}  (${plural(times, 'run')})`),
    '',
    ...outcome.failures.flatMap((failure) => failureLines(failure)),
    lastLine(outcome, exitCode),
  ]
  return lines.flatMap((line) => wrap(safe(line, style), columnsOf(style), 14)).join('\n')
}

function notForReal({ madeInstead, notMade }: Outcome): readonly string[] {
  const instead = Object.entries(madeInstead).map(
    ([kind, times]) => `${kind} ${count(times)} times: ${INSTEAD.get(kind) ?? 'otherwise'}`,
  )
  const left = Object.entries(notMade).map(([kind, times]) => `${kind} ${count(times)}`)
  return [
    ...instead.map((words) => `  substituted ${words}`),
    ...(left.length === 0 ? [] : [`  skipped     simulation-only faults: ${left.join(', ')}`]),
  ]
}

function failureLines({ seed, violation, count: times, history, again }: Failure): readonly string[] {
  return [
    `  VIOLATED ${violation.property}: ${violation.summary}  (${plural(times, 'run')}, first seed ${seedText(seed)})`,
    ...violation.because.map((step) => `    - ${step}`),
    `    history   ${history}`,
    `    ${again.verb.padEnd(9)} ${again.command}`,
    '',
  ]
}

/** Real runs are few and never repeat, so an entry that did not occur is no sign of a fix. */
function listSeenKnown({ known }: Outcome): readonly (readonly [entry: string, runs: number])[] {
  return Object.entries(known).filter(([, times]) => times > 0)
}

function lastLine(outcome: Outcome, exitCode: number): string {
  const { verdict, reason, failures } = outcome
  const words = {
    ok: listSeenKnown(outcome).length === 0 ? 'all checked properties held' : 'only known failures occurred',
    violated: `${plural(failures.length, 'kind of failure', 'kinds of failure')} found`,
    unknown: `inconclusive: ${reason}`,
  }
  return `  ${words[verdict]} (exit ${exitCode})`
}
