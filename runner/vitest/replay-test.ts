import { dirname, resolve } from 'node:path'
import { test } from 'vitest'
import { executeRun } from '../../explore/run/run.ts'
import { changedDatabases, readToken, scenarioOfToken } from '../tokens/token.ts'
import { failureReport } from '../../reports/failure/failure.ts'
import { quoted } from '../../reports/text/quoted.ts'
import { describeChange } from '../project/dependencies.ts'
import { findConfig } from '../project/find-config.ts'
import { openToken, storyOfToken, type TokenRun } from '../project/token-run.ts'
import { styleFor } from '../terminal/style-for.ts'
import { type CallSite, callSite, replayCommand, SimulationFailure } from './failure.ts'
import { checkReplayOptions, type ReplayTestOptions, TIMEOUT_MS } from './options.ts'
import { outsidePromises } from '../../nodejs/host/microtasks.ts'
import { VANISHED, VANISHED_ADVICE } from '../../reports/divergence.ts'
import { hasVanished } from '../../explore/run/corpus.ts'
import { warn } from '../terminal/output.ts'
import type { Violation } from '../../checks/verdict.ts'
import type { RunResult } from '../../explore/result.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import type { Story } from '../../reports/failure/story.ts'
import { recordedFrom } from '../project/token-file.ts'

type StoryOf = (result: RunResult, violation: Violation) => Story

type DefineReplay = (name: string, token: string, options?: ReplayTestOptions) => void

/**
 * Defines a vitest test that replays a token and fails on a violation. The scenario must be built in or listed in the
 * nearest `petrel.config.ts`. Press `S` in `petrel run --watch` to generate such a test. `.only` and `.skip` work as in
 * vitest.
 */
export const replayTest: DefineReplay & { readonly only: DefineReplay; readonly skip: DefineReplay } = Object.assign(
  replayDefiner(test),
  { only: replayDefiner(test.only), skip: replayDefiner(test.skip) },
)

function replayDefiner(define: typeof test | typeof test.only | typeof test.skip): DefineReplay {
  return function defineReplay(name, token, options = {}) {
    const site = callSite(defineReplay)
    checkReplayOptions(options)
    define(name, { timeout: options.timeoutMs ?? TIMEOUT_MS }, () => replay(token, options, site))
  }
}

async function replay(token: string, { config, expectFail }: ReplayTestOptions, site: CallSite): Promise<void> {
  const folder = site.file === undefined ? process.cwd() : dirname(site.file)
  const run = await openToken(token, config === undefined ? findConfig(folder) : resolve(folder, config))
  const storyOf: StoryOf = (result, violation) => storyOfToken(run, result, violation, quoted(token))
  await judgeReplay(run, storyOf, site, expectFail === true)
}

/** Replays the token in `PETREL_REPLAY` if it is one of this scenario. Returns false otherwise. */
export async function replayIfRequested(
  scenario: Scenario,
  codeHash: string,
  site: CallSite,
  expectFail: boolean,
): Promise<boolean> {
  const requested = process.env['PETREL_REPLAY']
  if (!requested) return false
  const { token } = recordedFrom(requested)
  if (scenarioOfToken(token) !== scenario.name) {
    warn(`PETREL_REPLAY belongs to another test, so ${scenario.name} runs as usual.`)
    return false
  }
  await scenario.prepare?.()
  const content = readToken(scenario, token)
  const { plan, seed } = content
  const story = { scenario: scenario.name, bug: plan.settings.bug, seed, plan, token, codeHash, next: [] }
  const command = replayCommand(token, site)
  const storyOf: StoryOf = (result, violation) => ({ ...story, result, violation, replay: command, showsOutput: true })
  const otherCode = describeChange(scenario, content, codeHash) !== undefined
  await judgeReplay({ scenario, content, otherCode }, storyOf, site, expectFail)
  return true
}

async function judgeReplay(
  run: Pick<TokenRun, 'scenario' | 'content' | 'otherCode'>,
  storyOf: StoryOf,
  site: CallSite,
  expectFail: boolean,
): Promise<void> {
  const { scenario, content } = run
  const otherDatabases = changedDatabases(scenario, content)
  if (otherDatabases !== undefined) warn(`${scenario.name}: ${otherDatabases}`)
  const mode = { trace: true, wire: content.wire === true }
  const result = await outsidePromises(() => executeRun(scenario, content.plan, mode))
  const [violation] = result.violations
  // Only a warning: something that no hash covers, such as an environment variable, may have fixed the failure.
  if (!run.otherCode && hasVanished(content, result))
    warn(`${scenario.name} may not be deterministic: ${VANISHED}. ${VANISHED_ADVICE}`)
  if (expectFail) {
    if (violation !== undefined) return
    throw new SimulationFailure(`${scenario.name}: expected this run to fail, but it violated no property`, site)
  }
  if (violation !== undefined) {
    const report = failureReport(storyOf(result, violation), {
      colour: 0,
      unicode: styleFor({}).unicode,
    })
    const wrong = `${violation.property} does not hold: ${violation.summary}`
    throw new SimulationFailure(`${scenario.name}: ${wrong}\n\n${report}`, site)
  }
  if (result.verdict !== 'ok')
    throw new SimulationFailure(`${scenario.name}: the verdict is ${result.verdict}. ${result.reason}`, site)
}
