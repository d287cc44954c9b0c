import { basename } from 'node:path'
import { checkScenario, someKnown, someProperties } from '../../explore/scenario/checked-scenario.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import type { SimulationSummary } from '../../service-checks/results/simulation-summary.ts'
import { JOURNEYS_FIELDS, journeysScenario } from '../../service-checks/journeys/check/journeys-scenario.ts'
import type { JourneysSetup } from '../../service-checks/journeys/check/types.ts'
import { operationsScenario } from '../../service-checks/simulated/operations-scenario.ts'
import { OPERATIONS_FIELDS } from '../../service-checks/search/options.ts'
import type { OperationsSetup } from '../../service-checks/search/types.ts'
import { scriptScenario } from '../../service-checks/script/script-scenario.ts'
import type { SimulationBody, SimulationSetup } from '../../service-checks/script/types.ts'
import { aFunction, aRecord, aText, fits, listOf, mustPass, record, wholeFrom } from '../../sim/validation/checked.ts'
import { withKnown } from '../project/accepted.ts'
import { type PortableCheck, portableCheck } from '../sweep/portable-check.ts'
import { type CallSite, callSite, fileOf } from '../vitest/failure.ts'
import { someRuns } from '../vitest/options.ts'
import { sweepOperations } from './check-operations.ts'
import { runTest } from './run-test.ts'
import { type CurrentTest, currentTest } from './test-runner.ts'

/** Which runs a test makes. */
export interface RunOptions {
  /** The number of runs, or `'all'` to continue until every single fault has been tried. Default: 100. `PETREL_RUNS` overrides it. */
  readonly runs?: number | 'all'
  /** The first seed. Default: 1. `PETREL_SEED` overrides it, and runs only that seed unless `PETREL_RUNS` is set. */
  readonly seed?: number
  /** Replay tokens of earlier failures, which run before the seeds. */
  readonly regressions?: readonly string[]
  /** Failures that do not fail the test: a fingerprint, or part of the message or of the `file:line`. */
  readonly known?: readonly (string | RegExp)[]
  /** Keeps searching until it has found this many different failures, and reports them all. Default: 1. */
  readonly maxFailures?: number
  /** Receives what the runs exercised, which is otherwise printed after a pass. */
  readonly onSummary?: (summary: SimulationSummary) => unknown
}

const MAX_NAME_LENGTH = 60

/** By the result of `defineJourneys`. */
const portableChecks = new WeakMap<Scenario, PortableCheck | undefined>()

const RUN_FIELDS = {
  runs: someRuns,
  seed: wholeFrom(0),
  regressions: listOf(aText),
  known: someKnown,
  maxFailures: wholeFrom(1),
  onSummary: aFunction,
}
const SETUP_FIELDS = {
  known: someKnown,
  services: aRecord,
  properties: someProperties,
  timeLimit: fits('a duration', (value) => typeof value === 'number' || typeof value === 'string'),
}
const CHECK_FIELDS = { seed: RUN_FIELDS.seed, regressions: RUN_FIELDS.regressions, onSummary: aFunction }
const RUN_OPTIONS = record({ optional: RUN_FIELDS })
const TEST_OPTIONS = record({ optional: { name: aText, ...SETUP_FIELDS, ...RUN_FIELDS } })
const DEFINITION = record({ required: { name: aText }, optional: SETUP_FIELDS })

/**
 * Starts the services in a simulation and runs `body` against them, once for each seed. Rejects with the report of the
 * first failure, shrunk. Return or await the promise in a test of vitest, jest or node:test.
 */
export function simulation(options: SimulationSetup & RunOptions, body: SimulationBody): Promise<void>
/** Runs a body without services, on virtual time and with seeded randomness. */
export function simulation(body: SimulationBody): Promise<void>
/** Runs the result of `defineSimulation` or `defineScenario`. */
export function simulation(scenario: Scenario, options?: RunOptions): Promise<void>
export async function simulation(
  first: (SimulationSetup & RunOptions) | SimulationBody | Scenario,
  second?: SimulationBody | RunOptions,
): Promise<void> {
  const site = callSite(simulation)
  const [given, body] = typeof first === 'function' ? [{}, first] : [first, second]
  mustPass(aRecord, given, 'bad-option', 'the first argument of simulation')
  if ('topology' in given) {
    const [scenario, options] = [given as Scenario, (second ?? {}) as RunOptions]
    checkScenario(scenario)
    mustPass(RUN_OPTIONS, options, 'bad-option', 'the options of simulation')
    if (scenario.search?.isFinite === true) {
      mustPass(record({ optional: CHECK_FIELDS }), options, 'bad-option', 'the options for a check of operations')
      const portable = portableChecks.get(scenario)
      return runTest({ scenario, options, site, portable, test: currentTest(fileOf(site)) }, sweepOperations)
    }
    const accepting = withKnown(scenario, fileOf(site), options.known)
    return runTest({ scenario: accepting, options, site, test: currentTest(fileOf(site)) })
  }
  const options: SimulationSetup & RunOptions = given
  mustPass(TEST_OPTIONS, options, 'bad-option', 'the options of simulation')
  mustPass(aFunction, body, 'bad-option', 'the body of simulation')
  const test = currentTest(fileOf(site))
  const scenario = scenarioOf(options.name ?? nameOf(test), options, body as SimulationBody, site)
  return runTest({ scenario: withKnown(scenario, fileOf(site)), options, site, test })
}

/**
 * Creates a scenario from a script test. List it in `petrel.config.ts` to use `petrel run`, the corpus and fleets, and
 * pass it to `simulation` to run it in a test.
 */
export function defineSimulation(setup: SimulationSetup & { readonly name: string }, body: SimulationBody): Scenario {
  mustPass(DEFINITION, setup, 'bad-option', 'the options of defineSimulation')
  mustPass(aFunction, body, 'bad-option', 'the body of defineSimulation')
  return scenarioOf(setup.name, setup, body, callSite(defineSimulation))
}

/**
 * Finds races and half-done writes without assertions. It learns the allowed outcomes by running the operations one at a
 * time, and compares races and faults with them. Rejects with a report of all findings.
 */
export async function checkOperations<Context = undefined>(
  options: OperationsSetup<Context> & Pick<RunOptions, 'seed' | 'regressions' | 'onSummary'>,
): Promise<void> {
  const site = callSite(checkOperations)
  const { required, optional } = OPERATIONS_FIELDS
  mustPass(
    record({ required, optional: { name: aText, ...optional, ...CHECK_FIELDS } }),
    options,
    'bad-option',
    'the options of checkOperations',
  )
  const test = currentTest(fileOf(site))
  const scenario = operationsScenario(options.name ?? nameOf(test), options as OperationsSetup<unknown>, fileOf(site))
  return runTest({ scenario, options, site, test }, sweepOperations)
}

/** Creates a scenario from the options of `checkOperations`, for `petrel.config.ts` or `simulation`. */
export function defineOperations<Context = undefined>(
  setup: OperationsSetup<Context> & { readonly name: string },
): Scenario {
  const { required, optional } = OPERATIONS_FIELDS
  mustPass(
    record({ required: { name: aText, ...required }, optional }),
    setup,
    'bad-option',
    'the options of defineOperations',
  )
  return operationsScenario(setup.name, setup as OperationsSetup<unknown>, fileOf(callSite(defineOperations)))
}

/**
 * Like `checkOperations`, but takes the operations and the states in which to try them from the journeys that
 * `petrel record` has written.
 */
export async function checkJourneys<Context = undefined>(
  options: JourneysSetup<Context> & Pick<RunOptions, 'seed' | 'regressions' | 'onSummary'>,
): Promise<void> {
  const site = callSite(checkJourneys)
  const { required, optional } = JOURNEYS_FIELDS
  mustPass(
    record({ required, optional: { name: aText, ...optional, ...CHECK_FIELDS } }),
    options,
    'bad-option',
    'the options of checkJourneys',
  )
  const test = currentTest(fileOf(site))
  const { onSummary: _onSummary, name = nameOf(test), ...setup } = options as JourneysSetup<unknown> & RunOptions
  const scenario = journeysScenario(name, options as JourneysSetup<unknown>, fileOf(site))
  return runTest({ scenario, options, site, test, portable: portableCheck(name, setup, fileOf(site)) }, sweepOperations)
}

/** Creates a scenario from the options of `checkJourneys`, for `petrel.config.ts` or `simulation`. */
export function defineJourneys<Context = undefined>(
  setup: JourneysSetup<Context> & { readonly name: string },
): Scenario {
  const { required, optional } = JOURNEYS_FIELDS
  mustPass(
    record({ required: { name: aText, ...required }, optional }),
    setup,
    'bad-option',
    'the options of defineJourneys',
  )
  const file = fileOf(callSite(defineJourneys))
  const scenario = journeysScenario(setup.name, setup as JourneysSetup<unknown>, file)
  portableChecks.set(scenario, portableCheck(setup.name, setup as JourneysSetup<unknown>, file))
  return scenario
}

function scenarioOf(name: string, setup: SimulationSetup, body: SimulationBody, site: CallSite): Scenario {
  return { ...scriptScenario(name, setup, (sim) => body(sim), fileOf(site), body), definedIn: fileOf(site) }
}

function nameOf({ title = '', file }: CurrentTest): string {
  return slug(title) || slug(basename(file).split('.')[0]!) || 'simulation'
}

function slug(title: string): string {
  return (title.toLowerCase().match(/[a-z\d]+/g) ?? []).join('-').slice(0, MAX_NAME_LENGTH)
}
