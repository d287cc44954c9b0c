/** Simulation tests inside vitest: `import { simulationTest } from 'petrel/vitest'`. */
import { expect, test } from 'vitest'
import type { SweepSummary } from '../../explore/result.ts'
import { checkScenario } from '../../explore/scenario/checked-scenario.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { checkPeerVersion } from '../../runtime/installation/optional-peers.ts'
import { scenarioCode } from './code.ts'
import { deployedInTest } from './deployed.ts'
import {
  callSite,
  describeDoubt,
  fileOf,
  SimulationFailure,
  storyOfTest,
  testCommand,
  violationMessage,
  type CallSite,
} from './failure.ts'
import { addVerdictMatchers } from './matchers.ts'
import {
  checkOptions,
  checkTestOptions,
  maxFailuresOf,
  searchOptions,
  seedRange,
  timeoutMsFor,
  type SimulationOptions,
  type SimulationTestOptions,
} from './options.ts'
import { simulate as run, sweepInTest } from './simulate.ts'
import { warn } from '../terminal/output.ts'
import { safe } from '../../reports/text/text.ts'
import { styleFor } from '../terminal/style-for.ts'
import { watchProjectFiles } from './watch-mode.ts'
import { replayIfRequested } from './replay-test.ts'
import { programsOf } from '../../explore/plan/programs.ts'
import { MAX_SHRUNK } from '../../explore/sweep/raw-failures.ts'
import { listWarnings } from '../../reports/known.ts'
import { withEntries, withKnown } from '../project/accepted.ts'
import { describeOtherFailures, saveTestRecord } from './other-failures.ts'
import { describePass, describeReach } from '../../reports/step-coverage.ts'
import type { ScenarioOutcome } from '../sweep/outcome.ts'

export { faultPlans } from '../../explore/plan/arbitraries.ts'
export type { FaultPlanConstraints } from '../../explore/plan/arbitraries.ts'
export { runTo } from '../tokens/run-to.ts'
export { SimulationFailure } from './failure.ts'
export { replayTest } from './replay-test.ts'
// This export also brings the types of the matchers, such as `toBeOk`, into a user's project.
export type { Judged } from './matchers.ts'
export type { ReplayTestOptions, SimulationOptions, SimulationTestOptions } from './options.ts'

checkPeerVersion('vitest')
addVerdictMatchers(expect)
watchProjectFiles()

/** The walks through an explored page may take as long as shrinking this many failures. */
const EXPLORING_TASKS = 4

type DefineTest = (name: string, scenario: Scenario, options?: SimulationTestOptions) => void

/**
 * Defines a vitest test that runs a scenario over many seeds. It fails at the first violation, with a shrunk
 * counterexample and a replay command. It also fails if the verdict is unknown or a `sometimes` property is never
 * reached.
 *
 * Failures in `known` or in the baseline of `petrel accept` do not fail it.
 *
 * The environment variables `PETREL_SEED` and `PETREL_RUNS` override the options, and `PETREL_REPLAY` replays
 * one token instead. `.only` and `.skip` work as in
 * vitest.
 */
export const simulationTest: DefineTest & { readonly only: DefineTest; readonly skip: DefineTest } = Object.assign(
  testDefiner(test),
  { only: testDefiner(test.only), skip: testDefiner(test.skip) },
)

/**
 * Runs a sweep and returns its result: `expect(await simulate(scenario)).toBeOk()`. It stops at the first failure and
 * shrinks it.
 */
export async function simulate(scenario: Scenario, options: SimulationOptions = {}): Promise<SweepSummary> {
  checkOptions(options)
  const site = callSite(simulate)
  const swept = await sweptScenario(scenario, options, site)
  return run(swept, { ...options, analyse: true }, await scenarioCode(scenario, site.file))
}

/** A deployed program accepts the failures of its scenario, and has entries of its own in the baseline. */
async function sweptScenario(given: Scenario, options: SimulationTestOptions, site: CallSite): Promise<Scenario> {
  const scenario = accepting(given, options, site)
  if (options.deployed !== true) return scenario
  return accepting(await deployedInTest(scenario, fileOf(site)), { ...options, known: [] }, site)
}

/** A test that wants a failure does not read the baseline. */
function accepting(scenario: Scenario, options: SimulationTestOptions, site: CallSite): Scenario {
  return wantsFailure(options) ? withEntries(scenario, options.known) : withKnown(scenario, fileOf(site), options.known)
}

function wantsFailure({ expectFail, bug }: SimulationTestOptions): boolean {
  return expectFail === true || bug !== undefined
}

function testDefiner(define: typeof test | typeof test.only | typeof test.skip): DefineTest {
  return function defineSimulation(name, scenario, options = {}) {
    const site = callSite(defineSimulation)
    checkTestOptions(options)
    checkScenario(scenario)
    const hasPrograms = programsOf(scenario, 1, scenario.defaults).length > 0
    const runsWhat = options.deployed === true ? 'deployed' : hasPrograms ? 'programs' : 'machines'
    const shrunkFailures = Math.min(MAX_SHRUNK, maxFailuresOf(options))
    const longTasks = shrunkFailures + (scenario.asyncNodes?.explorer === undefined ? 0 : EXPLORING_TASKS)
    const timeout = options.timeoutMs ?? timeoutMsFor(seedRange(searchOptions(options)), runsWhat, longTasks)
    // Before vitest 3.2, the context has no abort signal.
    define(name, { timeout }, (context: { readonly signal?: AbortSignal }) =>
      judge(name, scenario, options, site, context.signal),
    )
  }
}

async function judge(
  testName: string,
  given: Scenario,
  options: SimulationTestOptions,
  site: CallSite,
  signal: AbortSignal | undefined,
): Promise<void> {
  const code = await scenarioCode(given, site.file)
  const scenario = await sweptScenario(given, options, site)
  if (await replayIfRequested(scenario, code, site, options.expectFail === true)) return
  const outcome = await sweepInTest(scenario, searchOptions(options), code, signal)
  const { summary } = outcome
  const { runs } = seedRange(options)
  const [failure] = summary.failures
  if (options.expectFail === true) {
    if (failure === undefined) {
      const why = summary.reason === undefined ? '' : ` The verdict is unknown: ${summary.reason}`
      throw new SimulationFailure(
        `${scenario.name}: expected a failure, but found none in ${summary.runs} runs.${why}`,
        site,
      )
    }
    if (failure.run > runs)
      warn(
        `${scenario.name}: the expected failure was found in run ${failure.run}, after the ${runs} requested. Increase "runs", or pin the failure: replayTest(name, ${JSON.stringify(failure.token)}, { expectFail: true })`,
      )
    return
  }
  if (!wantsFailure(options)) saveTestRecord(scenario, summary, options, site, testName)
  const message = failure === undefined ? describeDoubt(summary) : await reportFirstFailure(outcome, code, site)
  const next = wantsFailure(options)
    ? ''
    : describeOtherFailures(summary, options, (variables) => testCommand(variables, site))
  if (message !== undefined) throw new SimulationFailure(message + next + describeReach(summary, styleFor({})), site)
  const tried = describePass(summary, styleFor({}))
  if (tried !== undefined) warn(tried)
  for (const warning of listWarnings(summary)) warn(safe(`${scenario.name}: ${warning}`, styleFor({})))
}

/** Writes the HTML report, and returns the message of the test. */
async function reportFirstFailure(outcome: ScenarioOutcome, code: string, site: CallSite): Promise<string> {
  const { writePage } = await import('./report.ts')
  const reportPath = await writePage(outcome.scenario, storyOfTest(outcome, code, site, 'document'))
  return violationMessage({ ...storyOfTest(outcome, code, site), reportPath }, site)
}
