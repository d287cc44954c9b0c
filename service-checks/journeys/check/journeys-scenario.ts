/** Presents a check of journeys as a scenario, so that test runners, workers and replays treat it like any other. */
import { existsSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { type Branching, type Facts, type SearchControl, startOf } from '../../../explore/scenario/directed-search.ts'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import { Place } from '../../../nodejs/helpers/place.ts'
import { CHECK_RESULTS } from '../../reports/operations/check-results.ts'
import { EPOCH_MS } from '../../../sim/node/clock.ts'
import { aFunction, aText, type Fields, fits, listOf, mustPass, oneOf } from '../../../sim/validation/checked.ts'
import { withAccepted } from '../../search/baseline.ts'
import { unique } from '../../search/data/lists.ts'
import { checkResultOf } from '../../search/explain/route-results.ts'
import { runTrials, withExperiments } from '../../simulated/operations-scenario.ts'
import { checkFakes, OPERATIONS_FIELDS } from '../../search/options.ts'
import { prepareWorld } from '../../simulated/experiment.ts'
import { watchOutside } from '../../simulated/outside.ts'
import { failWithFinding } from '../../simulated/report-finding.ts'
import { toMs } from '../../script/duration.ts'
import { withInlineFakes } from '../../script/fake-service.ts'
import type { ScriptRun } from '../../script/script-run.ts'
import { scriptScenario } from '../../script/script-scenario.ts'
import type { Simulation } from '../../script/types.ts'
import { readJourneys } from '../format/read.ts'
import { TableReader } from '../format/shared-tables.ts'
import { Catalogue } from './catalogue.ts'
import { Explorer } from './explore.ts'
import { relocated } from './landmarks.ts'
import { unreachedRoutes } from './openapi.ts'
import type { Subject } from './player.ts'
import { replayJourneys } from './replay.ts'
import { screen } from './screen.ts'
import { JourneySearch, type Task } from './search.ts'
import { startMsOf } from './secrets.ts'
import { selectedRoutes } from './selection.ts'
import type { StateExperiment } from './state-check.ts'
import { commonSpec, findingJourneyOf, stateSpec } from './state-spec.ts'
import type { JourneysSetup } from './types.ts'
import { isRecord } from '../../../sim/machine/records.ts'

export const JOURNEYS_FIELDS: Readonly<Record<'required' | 'optional', Fields>> = {
  required: { services: OPERATIONS_FIELDS.required['services']!, journeys: aText },
  optional: {
    ...OPERATIONS_FIELDS.optional,
    baseUrl: fits(
      'a URL such as http://api:3000',
      (value) => typeof value === 'string' && /^https?:\/\//.test(value) && URL.canParse(value),
    ),
    secrets: fits(
      'an object of strings',
      (value) => isRecord(value) && Object.values(value).every((secret) => typeof secret === 'string'),
    ),
    signRequest: aFunction,
    retryable: listOf(aText),
    exclude: listOf(aText),
    routes: fits(
      'a list of at least one route',
      (value) => Array.isArray(value) && value.length > 0 && value.every((route) => typeof route === 'string'),
    ),
    openapi: aText,
  },
}

function locate(path: string, testFile: string): string {
  const candidates = [dirname(testFile), new Place(testFile).root].map((base) => resolve(base, path))
  return candidates.find(existsSync) ?? candidates[1]!
}

/** Relative paths start at `testFile`, or else at the root of its project. */
export function journeysScenario(name: string, setup: JourneysSetup<unknown>, testFile: string): Scenario {
  const tables = new TableReader()
  const files = readJourneys(locate(setup.journeys, testFile), tables)
  const catalogue = new Catalogue(files, setup.exclude)
  const secretNames = files.flatMap(({ journey }) => Object.keys(journey.secrets ?? {}))
  const variables = Object.fromEntries(secretNames.map((secret) => [secret, process.env[secret]]))
  const subject: Subject = { setup: withInlineFakes(withAccepted(setup, name, testFile)), catalogue, variables }
  const routes = unique(catalogue.entries.map(({ route }) => route))
  mustPass(listOf(oneOf(routes)), setup.retryable ?? [], 'bad-option', 'retryable')
  const ownSelection = setup.routes && selectedRoutes(catalogue, setup.routes, 'routes')
  const unreached =
    setup.openapi === undefined ? undefined : unreachedRoutes(locate(setup.openapi, testFile), catalogue)

  // A run that no search has planned replays the first journey.
  const taskOf = ({ script }: ScriptRun): Task => {
    const task = (script?.experiment as Task | undefined) ?? { replay: [files[0]!.name] }
    return 'state' in task ? { ...task, state: relocated(catalogue, task.state) } : task
  }
  const base = scriptScenario(
    name,
    { services: setup.services },
    (sim, run) => body(subject, taskOf(run), sim, run),
    testFile,
    setup,
  )
  checkFakes(commonSpec(subject))

  function* search(seed: number, control: SearchControl | undefined): Branching<Facts> {
    const selected =
      control?.routes === undefined ? ownSelection : selectedRoutes(catalogue, control.routes, '--routes')
    const outcome = yield* new JourneySearch(subject, seed, control, selected).run()
    if (outcome !== undefined)
      control?.finish?.(checkResultOf({ ...outcome, unit: 'route', journeys: { ...outcome.journeys, unreached } }))
    return {}
  }
  const scenario: Scenario = {
    ...base,
    about: `A check of the journeys in ${setup.journeys}`,
    sourceFiles: [...base.sourceFiles!, ...files.map(({ path }) => path), ...tables.paths],
    search: {
      start: startOf(search),
      results: CHECK_RESULTS,
      isFinite: true,
      hasRoutes: true,
      definedIn: testFile,
      timeBudgetMs: setup.timeBudget === undefined ? undefined : toMs(setup.timeBudget),
    },
  }
  return withExperiments(scenario, {
    specOf: (experiment) => stateSpec(subject, relocated(catalogue, (experiment as StateExperiment).state)),
    prepare: (run) => {
      // At the time of the recording, the dates in requests, rows and tokens mean what they meant then.
      const shiftMs = startMsOf(catalogue.journey(firstJourneyOf(taskOf(run)))) - EPOCH_MS
      for (const { clock } of run.world.nodes) clock.shiftWall(1000 * shiftMs)
      watchOutside(run, commonSpec(subject))
      const task = taskOf(run)
      if ('state' in task) prepareWorld(run, task)
    },
  })
}

function firstJourneyOf(task: Task): string {
  if ('replay' in task) return task.replay[0]!
  if ('screen' in task) return task.screen[0]!.journey
  if ('examine' in task) return task.examine.journey
  return 'explore' in task ? task.explore[0]!.journey : task.state.journey
}

async function body(subject: Subject, task: Task, sim: Simulation, run: ScriptRun): Promise<void> {
  if ('replay' in task) run.lesson = await replayJourneys(subject, task.replay, sim, run)
  else if ('screen' in task) run.lesson = await screen(subject, task.screen, sim, run)
  else if ('explore' in task) run.lesson = await new Explorer(subject, run).explore(task.explore, sim)
  else if ('examine' in task) run.lesson = await new Explorer(subject, run).examine(task.examine, sim)
  else {
    const spec = stateSpec(subject, task.state, run)
    const { lesson, finding } = await runTrials(spec, task, sim, run)
    if (finding !== undefined && task.defersFinding !== true) {
      const journey = findingJourneyOf(subject.catalogue, task.state, finding.trial.operations)
      failWithFinding(run, spec, task, { ...finding, journey })
    }
    run.lesson = { ...lesson, finding }
  }
  run.isOver = true
}
