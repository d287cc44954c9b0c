import { differenceOf, isSame, type ComparedRun } from '../../explore/causes/difference.ts'
import { executeRun } from '../../explore/run/run.ts'
import { planRun } from '../../explore/plan/plan-run.ts'
import { findExactSampling, printOf, type RunPrint } from '../../explore/sweep/verify.ts'
import type { StateSampling } from '../../sim/process/state-hashes.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { differenceDocument, differenceReport } from '../../reports/difference.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { tokenOf } from '../../runner/sweep/project-tokens.ts'
import { print, printJson, sendConsoleToStderr, warn } from '../../runner/terminal/output.ts'
import { plainJson } from '../../runner/terminal/plain-json.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import { openToken, type TokenRun } from '../../runner/project/token-run.ts'
import { outsidePromises } from '../../nodejs/host/microtasks.ts'
import { readableEvent, redactorOf } from '../../reports/activity/readable.ts'

export interface DiffOptions {
  /** Compares with the run of this seed, using the first run's settings. */
  readonly seed?: number
  readonly config?: string
  readonly json?: boolean
}

interface OpenRun extends ComparedRun {
  readonly token: string
}

/** Compares two runs. Returns exit code 0 if they are the same and 1 if they differ. */
export async function diffCommand(first: string, second: string | undefined, options: DiffOptions): Promise<number> {
  if ((second === undefined) === (options.seed === undefined))
    throw new UsageError('two-runs', 'Specify two runs: two tokens or files, or one token and --seed.')
  const one = await openToken(first, options.config)
  const other = second === undefined ? undefined : await openToken(second, options.config)
  if (other !== undefined && other.scenario.name !== one.scenario.name)
    throw new UsageError(
      'two-scenarios',
      `Cannot compare runs of different scenarios (${one.scenario.name} and ${other.scenario.name}).`,
    )
  sendConsoleToStderr()
  for (const run of [one, ...(other === undefined ? [] : [other])]) warnOfOtherCode(run)
  const runBoth = async (sampling: StateSampling): Promise<readonly [OpenRun, OpenRun]> => [
    await outsidePromises(() => runOf(one, sampling)),
    await outsidePromises(() =>
      other === undefined ? runOfSeed(one, options.seed!, sampling) : runOf(other, sampling),
    ),
  ]
  const sampled = await runBoth({})
  const exactSampling = findExactSampling(printOfRun(sampled[0]), printOfRun(sampled[1]))
  const [a, b] = exactSampling === undefined ? sampled : await runBoth(exactSampling)
  const difference = differenceOf(a, b)
  const [traceA, traceB] = [a.result.trace, b.result.trace]
  // Decode and mask the events, because those of programs contain raw bytes, which may include credentials.
  const firstEvents = difference.first && {
    ...difference.first,
    a: difference.first.a && readableEvent(traceA, difference.first.a),
    b: difference.first.b && readableEvent(traceB, difference.first.b),
  }
  const masked = redactorOf(traceA)(redactorOf(traceB)({ ...difference, first: firstEvents }))
  if (options.json === true) printJson(plainJson(differenceDocument(masked, { a: nameOf(a), b: nameOf(b) })) as object)
  else print(differenceReport(difference, { a: traceA, b: traceB }, styleFor(process.stdout)))
  return isSame(difference) ? ExitCode.pass : ExitCode.violated
}

function printOfRun({ result }: OpenRun): RunPrint {
  return printOf(result.seed, result)
}

function nameOf({ token, result }: OpenRun): { readonly token: string; readonly traceHash: string } {
  return { token, traceHash: result.traceHash }
}

function warnOfOtherCode({ change }: TokenRun): void {
  if (change !== undefined) warn(`${change}. Comparing with the current code.`)
}

const MODE = { trace: true, verify: true, nodesAtEnd: true } as const

function runOf({ scenario, content, token }: TokenRun, stateSampling: StateSampling): OpenRun {
  return {
    token,
    plan: content.plan,
    result: executeRun(scenario, content.plan, { ...MODE, stateSampling, wire: content.wire === true }),
  }
}

/** The unshrunk run of a seed, as `petrel run` would execute it with these settings. */
function runOfSeed({ scenario, catalogue, content }: TokenRun, seed: number, stateSampling: StateSampling): OpenRun {
  const plan = planRun(scenario, seed, content.plan.settings)
  const result = executeRun(scenario, plan, { ...MODE, stateSampling, wire: content.wire === true })
  return { token: tokenOf(catalogue, scenario, { plan, result, wire: content.wire }), plan, result }
}
