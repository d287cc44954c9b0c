import { existsSync, statSync } from 'node:fs'
import { metItsFaults } from '../../explore/run/corpus.ts'
import { hasFingerprint } from '../../explore/run/fingerprint.ts'
import { executeRun } from '../../explore/run/run.ts'
import type { RunResult } from '../../explore/result.ts'
import { changedDatabases, divergedWithin } from '../../explore/run/token.ts'
import { firstDifference, handlerOf } from '../../explore/sweep/verify.ts'
import type { Violation } from '../../checks/verdict.ts'
import { failureReport } from '../../reports/failure/failure.ts'
import { fullTrace } from '../../reports/trace/full-trace.ts'
import { replayDocument, type ReplayOutcome } from '../../reports/documents/json.ts'
import { codeOf } from '../../runner/project/catalogue.ts'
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
import { outsidePromises } from '../../programs/host/microtasks.ts'
import { VANISHED, VANISHED_ADVICE } from '../../reports/divergence.ts'
import { withBaseline } from '../../explore/causes/baseline.ts'
import { savedPageInstead } from '../../runner/project/saved-page.ts'
import { outputLines } from '../../reports/activity/terminal.ts'

export interface ReplayOptions extends Partial<BranchOptions> {
  readonly full?: boolean
  readonly watch?: boolean
  /** With a scenario's name in place of a token: a planted bug of it. */
  readonly bug?: string
  readonly at?: number
  /** Where to keep the run with a hash of each event. */
  readonly save?: string
  readonly reporter?: 'terminal' | 'json' | 'mermaid'
  readonly config?: string
  /** For a recording: the module that makes its machines. */
  readonly machines?: string
  readonly json?: boolean
}

interface Replay {
  readonly outcome: ReplayOutcome
  /** The recorded violation where it is still there, otherwise the first there is. */
  readonly violation: Violation | undefined
  /** Between which events, counted from 1, it left the recorded run; undefined where it is the same. */
  readonly within: readonly [from: number, to: number] | undefined
  /** What happened at that event, where a saved run tells it. */
  readonly handler: string | undefined
}

/** Runs a token or a recording again and says whether it went as it did; gives the exit code. */
export async function replayCommand(given: string, options: ReplayOptions): Promise<number> {
  const isRecording = existsSync(given) && statSync(given).isDirectory()
  const ofSeed = isRecording || options.branch !== undefined ? undefined : await openSeed(given, options)
  if (ofSeed === undefined && isBranch(options))
    return (await import('./branch.ts')).branchCommand(given, isRecording, options)
  if (isRecording) return replayRecordingCommand(given, options)
  const run =
    ofSeed ??
    (await openToken(given, options.config).catch((error: unknown) =>
      options.watch === true ? savedPageInstead(given, error) : Promise.reject(error as Error),
    ))
  if (!('scenario' in run)) return (await import('../learn/watch.ts')).watchPage(run)
  const json = options.json === true || options.reporter === 'json'
  if (json || options.reporter === 'mermaid') sendConsoleToStderr()
  if (options.watch === true)
    return (await import('../learn/watch.ts')).watchRun(run.catalogue, run.scenario, run.content.plan)
  if (options.at !== undefined) return await outsidePromises(() => breakAt(run, options.at!, json))
  const otherDatabases = changedDatabases(run.scenario, run.content)
  if (otherDatabases !== undefined) warn(otherDatabases)
  else if (run.otherCode)
    warn(
      `the code has changed since the token was recorded (${run.content.code}, now ${codeOf(run.catalogue, run.scenario)}). Replaying with the current code.`,
    )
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
    // Whoever asks for the run of a seed wants to see it, also where nothing is wrong with it.
    const full = options.full === true || (ofSeed !== undefined && replay.violation === undefined)
    const compared = await outsidePromises(() => withBaseline(run.scenario, run.content.plan, result))
    for (const text of terminalReport(run, compared, replay, full)) print(text)
  }
  return exitCodeOf(replay.outcome, result)
}

/** A token of a run that passed is reproduced by one that passes. */
function exitCodeOf(outcome: ReplayOutcome, { verdict }: RunResult): number {
  if (outcome === 'diverged') return ExitCode.diverged
  if (outcome === 'gone') return ExitCode.pass
  return { ok: ExitCode.pass, violated: ExitCode.violated, unknown: ExitCode.unknown }[verdict]
}

/**
 * The same code must give the same run. With other code the question is whether the violation is still there; that it
 * is gone can be said only of a run that met the same faults.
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

/** A token places it within an interval, a saved run at the event. */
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
    if (event !== undefined) return { within: [event, event], handler: handlerOf(result.trace!.events[event - 1]) }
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

function* terminalReport(run: TokenRun, result: RunResult, replay: Replay, full: boolean): Generator<string> {
  const style = styleFor(process.stdout)
  const { violation } = replay
  if (violation !== undefined) yield failureReport(storyOfToken(run, result, violation), style)
  yield* outputLines(result.trace, style)
  if (full) yield* fullTrace(result.trace!, style, violation)
  yield* conclusion(run, result, replay)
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
