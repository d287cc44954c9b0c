import type { TraceEvent } from '../../sim/events/trace.ts'
import { reroll, runFork, type Fork, type Intervention } from '../../explore/causes/futures.ts'
import type { RunResult } from '../../explore/result.ts'
import { executeRun } from '../../explore/run/run.ts'
import { topologyOf } from '../../explore/plan/plan-run.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { exploreReport, type Exploration, type ExploredFuture } from '../../reports/explore.ts'
import { exploreDocument } from '../../reports/documents/json.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { tokenOf } from '../../runner/sweep/project-tokens.ts'
import { print, printJson, sendConsoleToStderr, warn } from '../../runner/terminal/output.ts'
import { ProgressLine } from '../../runner/terminal/progress.ts'
import { unknownName } from '../../runner/terminal/suggest.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import { openToken, shownToken, type TokenRun } from '../../runner/project/token-run.ts'
import { outsidePromises } from '../../nodejs/host/microtasks.ts'
import { readableTrace } from '../../reports/activity/readable.ts'

/** The options of `petrel explore`: one intervention, or `reroll` reseeded continuations. Times are in milliseconds. */
export interface ExploreOptions {
  readonly at: number
  readonly reroll?: number
  readonly drop?: boolean
  readonly duplicate?: boolean
  readonly delay?: number
  readonly crash?: string
  readonly powerLoss?: string
  readonly config?: string
  readonly json?: boolean
}

const DEFAULT_FUTURES = 20
/** The delay of a duplicated message, and the downtime of a crashed node. */
const COPY_AFTER_MS = 10
const RESTART_AFTER_MS = 200

/** Forks the run of a token at an event. Returns exit code 0, or 3 if the replay diverges. */
export async function exploreCommand(given: string, options: ExploreOptions): Promise<number> {
  const run = await openToken(given, options.config)
  sendConsoleToStderr()
  const mode = { trace: true, wire: run.content.wire === true }
  const original = await outsidePromises(() => executeRun(run.scenario, run.content.plan, mode))
  if (diverged(run, original)) return ExitCode.diverged
  const event = readableTrace(original.trace!).events[options.at - 1]
  if (event === undefined)
    throw new UsageError('no-such-event', `--at ${options.at}: the run has only ${original.events} events.`)
  const intervention = interventionOf(options, run, event)
  if (intervention !== undefined && !('node' in intervention)) checkMessage(run, original, options.at, intervention)
  const exploration = await outsidePromises((): Exploration => ({
    scenario: run.scenario.name,
    seed: run.content.seed,
    event,
    original: original.violations[0],
    ...(intervention === undefined
      ? { reroll: rerolled(run, options.at, options.reroll ?? DEFAULT_FUTURES) }
      : { branch: branched(run, { atEvent: options.at, ...intervention }), intervention }),
  }))
  if (options.json === true) printJson(exploreDocument(exploration))
  else print(exploreReport(withShownTokens(run, exploration), styleFor(process.stdout)))
  return ExitCode.pass
}

/** Divergence with unchanged code makes event numbers meaningless. With changed code, the run may still be similar. */
function diverged({ content, otherCode, change }: TokenRun, { traceHash }: RunResult): boolean {
  if (traceHash === content.traceHash) return false
  if (!otherCode) {
    warn(
      'not deterministic: the same code produced a different run, so it cannot be explored. Use `petrel run --verify` to find the cause.',
    )
    return true
  }
  warn(`${change}, and so has the run. Event numbers may differ.`)
  return false
}

function interventionOf(options: ExploreOptions, run: TokenRun, { atUs }: TraceEvent): Intervention | undefined {
  const { drop, duplicate, delay, crash, powerLoss } = options
  const down = { atMs: atUs / 1000, restartAfterMs: RESTART_AFTER_MS }
  const wanted: readonly Intervention[] = [
    ...(drop === true ? [{ kind: 'drop' } as const] : []),
    ...(duplicate === true ? [{ kind: 'duplicate', afterMs: COPY_AFTER_MS } as const] : []),
    ...(delay === undefined ? [] : [{ kind: 'delay', byMs: delay } as const]),
    ...(crash === undefined ? [] : [{ kind: 'kill', node: nodeOf(run, crash), ...down } as const]),
    ...(powerLoss === undefined ? [] : [{ kind: 'power-loss', node: nodeOf(run, powerLoss), ...down } as const]),
  ]
  if (wanted.length + (options.reroll === undefined ? 0 : 1) <= 1) return wanted[0]
  throw new UsageError(
    'several-interventions',
    'Use only one of --reroll, --drop, --duplicate, --delay, --crash and --power-loss. To combine them, explore the resulting token again.',
  )
}

function nodeOf({ scenario, content }: TokenRun, name: string): string {
  const { seed, settings, operations } = content.plan
  const ids = topologyOf(scenario, seed, settings, operations).nodes.map(({ id }) => id)
  return ids.includes(name) ? name : unknownName('node', name, ids)
}

/** A stream delivers each message once and in order, so duplicating one would be unrealistic. */
function checkMessage({ scenario, content }: TokenRun, { trace }: RunResult, at: number, { kind }: Intervention): void {
  const { seed, settings, operations } = content.plan
  const { protocol } = topologyOf(scenario, seed, settings, operations)
  const transportOf = ({ label }: TraceEvent): string => protocol[label]?.transport ?? 'datagram'
  const next = trace!.events.find(
    (event) => event.number >= at && event.kind === 'deliver' && transportOf(event) !== 'local',
  )
  if (next === undefined)
    throw new UsageError('no-message', `--${kind}: no message is delivered at event #${at} or later.`)
  if (kind === 'duplicate' && transportOf(next) === 'stream')
    throw new UsageError(
      'on-a-stream',
      `--duplicate: ${next.label} at #${next.number} is sent over a stream, and streams never duplicate messages.`,
    )
}

function rerolled(run: TokenRun, at: number, futures: number): Exploration['reroll'] {
  const { scenario, content } = run
  const progress = new ProgressLine()
  const outcome = reroll(scenario, content.plan, at, futures, content.fingerprint, {
    wire: content.wire === true,
    onProgress: (done) => progress.draw(() => `exploring: ${done} of ${futures} re-runs`),
  })
  progress.clear()
  return { ...outcome, groups: outcome.groups.map((group) => ({ ...group, token: futureToken(run, group) })) }
}

function branched(run: TokenRun, fork: Fork): ExploredFuture {
  const { scenario, content } = run
  const future = runFork(scenario, content.plan, fork, content.fingerprint, { wire: content.wire === true })
  return { ...future, token: futureToken(run, future) }
}

function futureToken({ catalogue, scenario, content }: TokenRun, future: Omit<ExploredFuture, 'token'>): string {
  return tokenOf(catalogue, scenario, { ...future, wire: content.wire })
}

function withShownTokens(run: TokenRun, exploration: Exploration): Exploration {
  const shown = <Each extends ExploredFuture>(future: Each): Each => ({
    ...future,
    token: shownToken({ ...run, token: future.token }),
  })
  const { reroll: futures, branch } = exploration
  return {
    ...exploration,
    ...(futures === undefined ? {} : { reroll: { ...futures, groups: futures.groups.map(shown) } }),
    ...(branch === undefined ? {} : { branch: shown(branch) }),
  }
}
