import { existsSync, statSync } from 'node:fs'
import { metItsFaults } from '../../explore/run/corpus.ts'
import { hasFingerprint } from '../../explore/run/fingerprint.ts'
import { executeRun } from '../../explore/run/run.ts'
import type { RunResult } from '../../explore/result.ts'
import { changedDatabases } from '../../runner/tokens/token.ts'
import { divergedWithin } from '../../explore/run/token-content.ts'
import { firstDifference, handlerOf } from '../../explore/sweep/verify.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { Violation } from '../../checks/verdict.ts'
import { failureReport } from '../../reports/failure/failure.ts'
import { fullTrace } from '../../reports/trace/full-trace.ts'
import { replayDocument, type ReplayOutcome } from '../../reports/documents/json.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { print, printJson, sendConsoleToStderr, warn } from '../../runner/terminal/output.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import { savedRun } from '../../runner/project/token-file.ts'
import { openToken, storyOfToken, type TokenRun } from '../../runner/project/token-run.ts'
import { type BranchOptions, isBranch } from './branch-options.ts'
import { breakAt } from './break-point.ts'
import { replayRecordingCommand } from './replay-recording.ts'
import { openSeed } from './replay-seed.ts'
import { writeReport } from '../../runner/terminal/output-file.ts'
import { diagramOf } from '../run/run-reports.ts'
import { outsidePromises } from '../../nodejs/host/microtasks.ts'
import { VANISHED, VANISHED_ADVICE } from '../../reports/divergence.ts'
import { withBaseline } from '../../explore/causes/baseline.ts'
import { savedPageInstead } from '../../runner/project/saved-page.ts'
import { redactorOf } from '../../reports/activity/readable.ts'
import { outputLines } from '../../reports/activity/terminal.ts'
import { failureRecap } from '../../reports/failure/recap.ts'

export interface ReplayOptions extends Partial<BranchOptions> {
  readonly full?: boolean
  readonly watch?: boolean
  /** The planted bug to enable when a scenario name is given instead of a token. */
  readonly bug?: string
  readonly at?: number
  /** The file in which to save the run with a hash of each event. */
  readonly save?: string
  readonly reporter?: 'terminal' | 'json' | 'mermaid'
  readonly config?: string
  /** For a recording: the module that makes its machines. */
  readonly machines?: string
  readonly json?: boolean
}

interface Replay {
  readonly outcome: ReplayOutcome
  /** The recorded violation if it still occurs, otherwise the first one. */
  readonly violation: Violation | undefined
  /** The range of event numbers in which the replay diverged. Undefined if it did not. */
  readonly within: readonly [from: number, to: number] | undefined
  /** The handler of the divergent event, known only for a saved run. */
  readonly handler: string | undefined
}

/** Replays a token or recording and reports whether it was reproduced. Returns the exit code. */
export async function replayCommand(given: string, options: ReplayOptions): Promise<number> {
  const ofSeed = options.branch === undefined ? await openSeed(given, options) : undefined
  const isRecording = ofSeed === undefined && existsSync(given) && statSync(given).isDirectory()
  if (ofSeed === undefined && isBranch(options))
    return (await import('./branch.ts')).branchCommand(given, isRecording, options)
  if (ofSeed === undefined && options.seed !== undefined)
    throw new UsageError(
      'needs-branch',
      '--seed requires a scenario name, or a recording with --branch POINT. A token already contains its settings.',
    )
  if (isRecording) return replayRecordingCommand(given, options)
  let run: TokenRun
  try {
    run = ofSeed ?? (await openToken(given, options.config))
  } catch (error) {
    if (options.watch !== true) throw error
    return (await import('../learn/watch.ts')).watchPage(await savedPageInstead(given, error))
  }
  const json = options.json === true || options.reporter === 'json'
  if (json || options.reporter === 'mermaid') sendConsoleToStderr()
  if (options.watch === true)
    return (await import('../learn/watch.ts')).watchRun(run.catalogue, run.scenario, run.content.plan)
  if (options.at !== undefined) return await outsidePromises(() => breakAt(run, options.at!, json))
  const otherDatabases = changedDatabases(run.scenario, run.content)
  if (otherDatabases !== undefined) warn(otherDatabases)
  else if (run.otherCode) warn(`${run.change}. Replaying with the current code.`)
  const startedMs = performance.now()
  const verify = run.contents !== undefined || options.save !== undefined
  const mode = { trace: true, verify, wire: run.content.wire === true }
  const result = await outsidePromises(() => executeRun(run.scenario, run.content.plan, mode))
  const wallMs = Math.round(performance.now() - startedMs)
  const replay = judge(run, result)
  if (options.save !== undefined)
    writeReport('--save', options.save, savedRun({ token: run.token, contents: result.contents! }))
  if (json) printJson(jsonDocument(run, result, replay, wallMs))
  else if (options.reporter === 'mermaid') print(diagramOf({ result }))
  else {
    // A passing seed has no failure report, so show its full trace.
    const full = options.full === true || (ofSeed !== undefined && replay.violation === undefined)
    const compared = await outsidePromises(() => withBaseline(run.scenario, run.content.plan, result))
    for (const text of terminalReport(run, compared, replay, full)) print(text)
    const isSeedResult = ofSeed !== undefined && replay.outcome === 'reproduced'
    const lastLines = isSeedResult ? seedConclusion(result) : conclusion(run, compared, replay)
    for (const text of lastLines) print(text)
  }
  return exitCodeOf(replay.outcome, result)
}

/** A reproduced run exits according to its own verdict, which may be a pass. */
function exitCodeOf(outcome: ReplayOutcome, { verdict }: RunResult): number {
  if (outcome === 'diverged') return ExitCode.diverged
  if (outcome === 'gone') return ExitCode.pass
  return { ok: ExitCode.pass, violated: ExitCode.violated, unknown: ExitCode.unknown }[verdict]
}

/**
 * Unchanged code must reproduce the run exactly. With changed code, what matters is whether the violation remains. It
 * counts as gone only if the run injected the same faults.
 */
function judge(run: TokenRun, result: RunResult): Replay {
  const { content, scenario, otherCode } = run
  const same = result.traceHash === content.traceHash
  const still = result.violations.find((violation) => hasFingerprint(scenario.name, violation, content.fingerprint))
  const gone = content.fingerprint !== undefined && result.verdict === 'ok' && (same || metItsFaults(content, result))
  const left = divergence(run, result, same)
  const reproduced = still !== undefined || (same && content.fingerprint === undefined)
  return {
    outcome:
      !otherCode && (left.within !== undefined || !reproduced)
        ? 'diverged'
        : reproduced
          ? 'reproduced'
          : gone
            ? 'gone'
            : 'diverged',
    violation: still ?? result.violations[0],
    ...left,
  }
}

/** A token locates a divergence within an interval, and a saved run at the exact event. */
function divergence(
  { content, contents }: TokenRun,
  result: RunResult,
  same: boolean,
): Pick<Replay, 'within' | 'handler'> {
  if (contents !== undefined) {
    const { seed, traceHash } = content
    const event = firstDifference(
      { seed, traceHash, contents },
      { seed, traceHash: result.traceHash, contents: result.contents! },
    )
    if (event !== undefined)
      return { within: [event, event], handler: redactorOf(result.trace)(handlerOf(result.trace!.events[event - 1])) }
  }
  return {
    within: same ? undefined : divergedWithin(content.checkpoints, result.checkpoints, result.events),
    handler: undefined,
  }
}

function jsonDocument(run: TokenRun, result: RunResult, { outcome, within, handler }: Replay, wallMs: number): object {
  const { scenario, token, otherCode, content } = run
  return {
    ...replayDocument({ scenario: scenario.name, token, outcome, result, wallMs, otherCode }),
    recordedTraceHash: content.traceHash,
    ...(within === undefined ? {} : { divergedWithin: within }),
    ...(handler === undefined ? {} : { handler }),
  }
}

/** The recap leaves four of a terminal's 24 rows to the conclusion and the prompt. */
const RECAP_ROWS = 20

function* terminalReport(run: TokenRun, result: RunResult, replay: Replay, full: boolean): Generator<string> {
  const style = styleFor(process.stdout)
  const { violation } = replay
  if (violation !== undefined) yield failureReport(storyOfToken(run, result, violation), style)
  yield* outputLines(result.trace, style)
  if (full) yield* fullTrace(result.trace!, style, violation)
  else if (violation !== undefined)
    yield* ['', ...failureRecap(storyOfToken(run, result, violation), style, RECAP_ROWS)]
}

const SEED_VERDICTS = {
  ok: 'PASS: this seed has no violation (exit 0)',
  violated: 'FAIL: this seed has a violation (exit 1)',
  unknown: 'UNKNOWN: this seed has no verdict (exit 2)',
} as const

/**
 * Returns the last lines of the replay of a seed. A seed, unlike a token, holds no earlier result, so its replay cannot
 * claim to have reproduced one.
 */
function seedConclusion({ verdict, traceHash }: RunResult): readonly string[] {
  return [SEED_VERDICTS[verdict], `  trace hash ${traceHash}, with the current code`]
}

function conclusion(
  { content, otherCode }: TokenRun,
  result: RunResult,
  { outcome, within, handler }: Replay,
): readonly string[] {
  if (outcome === 'diverged' && !otherCode && within === undefined)
    return [`NOT DETERMINISTIC: ${VANISHED} (exit 3)`, `  ${VANISHED_ADVICE}`]
  const said = outcomeWords(outcome, result.verdict, otherCode)
  if (within === undefined) return [said, `  the same run: trace hash ${result.traceHash}, as recorded`]
  const [from, to] = within
  const where = from === to ? `at event #${from}` : `within events #${from} to #${to}`
  return [
    said,
    result.traceHash === content.traceHash
      ? `  the same trace hash ${result.traceHash}, but not the same contents`
      : `  a different run: trace hash ${result.traceHash}, recorded as ${content.traceHash}`,
    `  the first difference is ${where}${handler === undefined ? '' : `: ${handler}`}`,
  ]
}

const REPRODUCED = {
  ok: 'REPRODUCED: it passes again (exit 0)',
  violated: 'REPRODUCED: the violation is still there (exit 1)',
  unknown: 'REPRODUCED: the verdict is unknown again (exit 2)',
} as const

function outcomeWords(outcome: ReplayOutcome, verdict: RunResult['verdict'], otherCode: boolean): string {
  if (outcome === 'reproduced') return REPRODUCED[verdict]
  if (outcome === 'gone') return 'GONE: the violation no longer occurs (exit 0)'
  return otherCode
    ? 'DIVERGED: the changed code took a different path, so the result is inconclusive (exit 3)'
    : 'NOT DETERMINISTIC: the same code produced a different run (exit 3). Try `petrel run --verify`.'
}
