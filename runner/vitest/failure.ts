import { existsSync } from 'node:fs'
import { dirname, normalize, relative, resolve } from 'node:path'
import { type Medium, replayArgument } from '../project/report-files.ts'
import type { ReportedFinding } from '../../service-checks/results/operation-results.ts'
import type { SweepSummary } from '../../explore/result.ts'
import { describeMissingFeatures } from '../../reports/failure/missing-features.ts'
import { failureReport } from '../../reports/failure/failure.ts'
import { quoted } from '../../reports/text/quoted.ts'
import { failingPass, type Story, storyOf } from '../../reports/failure/story.ts'
import { seedText } from '../../reports/text/words.ts'
import { findConfig } from '../project/find-config.ts'
import { styleFor } from '../terminal/style-for.ts'
import { petrelVersion } from '../../runtime/installation/version.ts'
import { parseStack } from '../../sim/process/stack.ts'
import { configFlags } from '../terminal/runner-flags.ts'
import { shellCommand } from '../terminal/shell-command.ts'
import type { ScenarioOutcome } from '../sweep/outcome.ts'

/** The error of a failed simulation test. Its stack points to the test's definition. */
export class SimulationFailure extends Error {
  override readonly name = 'SimulationFailure'
  /** What a check of operations or journeys has found, worst first. Empty for any other failure. */
  declare readonly findings: readonly ReportedFinding[]

  constructor(message: string, site: CallSite, findings: readonly ReportedFinding[] = []) {
    super(message)
    // Test runners print the enumerable properties of an error, which would bury the report.
    Object.defineProperty(this, 'findings', { value: findings })
    this.stack = `${this.name}: ${message}\n${site.frames}`
  }
}

/** Where in the user's code something was called. */
export interface CallSite {
  /** The lines of a stack, the user's line first. */
  readonly frames: string
  /** The path of the user's file, if the stack trace has one. */
  readonly file: string | undefined
}

/** The place that called `callee`. */
export function callSite(callee: (...args: never[]) => unknown): CallSite {
  const holder: { stack?: string } = {}
  Error.captureStackTrace(holder, callee)
  const frames = (holder.stack ?? '').split('\n').slice(1).join('\n')
  const file = parseStack(frames)[0]?.file
  return { frames, file: file && normalize(file) }
}

/** The file of a call. If the stack has none, the project stands in. */
export function fileOf({ file }: CallSite): string {
  return file !== undefined && existsSync(file) ? resolve(file) : resolve('package.json')
}

/** The error message for a sweep without a failure, or undefined if it passed. */
export function describeDoubt(summary: SweepSummary): string | undefined {
  return summary.verdict === 'ok' ? undefined : `${summary.scenario}: the verdict is unknown: ${summary.reason}`
}

/** Builds the report of a sweep's first failure. Its command reruns the test, because a config file need not list the test's scenario. */
export function storyOfTest(
  { failures, summary }: ScenarioOutcome,
  codeHash: string,
  site: CallSite,
  medium?: Medium,
): Story {
  const { failure, plan, result } = failures[0]!
  const isConfigured = findConfig(site.file === undefined ? process.cwd() : dirname(site.file)) !== undefined
  const commands = { replay: replayCommand(failure.token, site, medium), ...(!isConfigured && { next: [] }) }
  return storyOf(
    { ...failure, token: quoted(failure.token) },
    { ...failingPass(summary), plan, result, codeHash, version: petrelVersion(), ...commands },
  )
}

/** The command that replays a token in its own test file, without searching or shrinking again. */
export function replayCommand(token: string, site: CallSite, medium?: Medium): string {
  return testCommand({ PETREL_REPLAY: replayArgument(token, medium) }, site)
}

function seedCommand({ seed, strategy }: Pick<Story, 'seed' | 'strategy'>, site: CallSite): string {
  return testCommand({ ...(strategy && { PETREL_STRATEGY: strategy }), PETREL_SEED: seedText(seed) }, site)
}

export function testCommand(variables: Readonly<Record<string, string>>, { file }: CallSite): string {
  const files = file === undefined ? [] : [relative(process.cwd(), file)]
  return shellCommand(['npx', 'vitest', 'run', ...files, ...configFlags('vitest')], variables)
}

export function violationMessage(story: Story, site: CallSite): string {
  const { scenario, violation } = story
  const report = failureReport(story, { colour: 0, unicode: styleFor({}).unicode })
  const headline = [describeMissingFeatures(story) ?? [], `${violation.property} does not hold: ${violation.summary}`]
  return `${scenario}: ${headline.flat().join(' ')}\n\n${report}  here     ${seedCommand(story, site)}\n`
}
