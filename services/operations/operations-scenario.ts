import { planRun } from '../../explore/plan/plan-run.ts'
import { executeRun } from '../../explore/run/run.ts'
import type { ScriptPlan } from '../../explore/scenario/directed-search.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { UsageError } from '../../explore/usage-error.ts'
import {
  aFlag,
  aFunction,
  aRecord,
  aText,
  type Check,
  type Fields,
  fits,
  listOf,
  mustPass,
  oneOf,
  record,
} from '../../sim/validation/checked.ts'
import { toMs } from '../script/duration.ts'
import type { ScriptRun } from '../script/script-run.ts'
import { scriptScenario } from '../script/script-scenario.ts'
import { aPattern } from '../script/step.ts'
import type { Duration, Simulation } from '../script/types.ts'
import { failureOf, knownEntryOf } from './explain/findings.ts'
import { Judge } from './judge/judge.ts'
import { aloneTrial, randomIn } from './learn.ts'
import { Model } from './judge/model.ts'
import { TrialRun } from './run/run-trial.ts'
import { type Confirmation, searchOperations } from './search.ts'
import { Stores } from './run/stores.ts'
import { type Experiment, type ExperimentResult, hasMissed, type Spec, type TrialResult } from './trial.ts'
import type { OperationsSetup } from './types.ts'

const MAX_OPERATIONS = 50
const AFTER_RESET_MS = 2000
const SHIFT = { ms: 1234, ids: 1000 }
/**
 * The virtual time limit for reusing a simulation. Timestamps are compared in whole days, so it must be under a day.
 */
const MAX_WORLD_MS = 18 * 3_600_000

const OPERATION = record({ required: { run: aFunction }, optional: { retryable: aFlag, read: aFlag } })
const someOperations: Check = (value) =>
  fits(`an object with 1 to ${MAX_OPERATIONS} operations`, (given) => {
    const { length } = Object.keys(Object(given) as object)
    return typeof given === 'object' && !Array.isArray(given) && length >= 1 && length <= MAX_OPERATIONS
  })(value)

export const OPERATIONS_FIELDS: Readonly<Record<'required' | 'optional', Fields>> = {
  required: { services: aRecord, operations: someOperations },
  optional: {
    setup: aFunction,
    observe: aFunction,
    outcome: aFunction,
    fakes: listOf(aText),
    ignore: listOf(aText),
    strict: listOf(aText),
    atLeastOnce: listOf(aText),
    known: listOf(aPattern),
    settle: fits('a duration of at least 2 s', (value) => toMs(value as Duration) >= 2000),
  },
}

/** A check of operations as a scenario. Relative paths start at `testFile`. */
export function operationsScenario(name: string, setup: OperationsSetup<unknown>, testFile: string): Scenario {
  const { services, fakes = [], ignore = [], strict = [], atLeastOnce = [], known = [], settle = '2m' } = setup
  const operations = Object.entries(setup.operations).map(([key, given]) => {
    const operation = typeof given === 'function' ? { run: given } : given
    mustPass(OPERATION, operation, 'bad-option', `the operation ${key}`)
    return [key, operation] as const
  })
  const spec: Spec = {
    ...setup,
    fakes,
    ignore,
    strict,
    atLeastOnce,
    known,
    operations: Object.fromEntries(operations),
    settleMs: toMs(settle),
  }
  const base = scriptScenario(
    name,
    { services },
    (sim, run) => runExperiment(spec, sim, run),
    testFile,
    operations[0]![1].run,
  )
  mustPass(listOf(oneOf(Object.keys(services).filter((key) => 'run' in services[key]!))), fakes, 'bad-option', 'fakes')
  const replays = new Map<string, ScriptPlan>()
  return {
    ...base,
    about: `A check of the operations ${Object.keys(spec.operations).join(', ')}`,
    search: { start: (seed) => searchOperations(spec, seed), isFinite: true },
    topology: (input) => {
      const topology = base.topology(input)
      const completed = (script: ScriptPlan | undefined): ScriptPlan | undefined => {
        const experiment = script?.experiment as Experiment | undefined
        if (experiment?.judge === undefined || script!.cached !== undefined) return script
        const key = JSON.stringify(experiment)
        if (!replays.has(key)) replays.set(key, withReferences(base, experiment))
        return replays.get(key)
      }
      return { ...topology, direct: (world, script) => topology.direct!(world, completed(script)) }
    },
  }
}

/** Computes the serial outcomes before a replay. Tokens do not store them, because a fix may change them. */
function withReferences(scenario: Scenario, experiment: Experiment): ScriptPlan {
  const judge = experiment.judge!
  const runAll = (isShifted: boolean): TrialResult[] =>
    judge.references.map((trial) => {
      const script = { experiment: { ...experiment, judge: undefined, isShifted, trials: [trial] } }
      const { lesson, violations } = executeRun(scenario, {
        ...planRun(scenario, judge.seed + Number(isShifted), scenario.defaults),
        script,
      })
      const result = (lesson as ExperimentResult | undefined)?.results[0]
      const [call] = result?.calls ?? []
      if (result !== undefined && (call?.outcome ?? 'ok') === 'ok') return result
      const reason = violations[0]?.summary ?? `${call?.operation} got ${call?.text}`
      throw new UsageError(
        'bad-token',
        `${scenario.name} cannot be replayed, because it now fails without faults: ${reason}`,
      )
    })
  const references = runAll(false)
  const masks = { ...judge.masks, random: [...judge.masks.random, ...randomIn(references, runAll(true))] }
  return { experiment: { ...experiment, judge: { ...judge, masks } }, cached: { references } }
}

async function runExperiment(given: Spec, sim: Simulation, run: ScriptRun): Promise<void> {
  const experiment = (run.script?.experiment ?? {
    idleMs: 0,
    trials: [aloneTrial(...Object.keys(given.operations))],
  }) as Experiment
  const { trials, idleMs, isShifted = false, judge, settleMs = given.settleMs } = experiment
  const spec = { ...given, settleMs }
  mustPass(
    listOf(oneOf(Object.keys(spec.operations))),
    trials.flatMap(({ operations }) => operations),
    'bad-token',
    'the operations of the token',
  )
  if (isShifted) await run.sleep(SHIFT.ms)
  const context = await spec.setup?.(sim)
  const setupEvents = run.world.hash.events
  await sim.sleep(idleMs)
  const stores = new Stores(run, spec)
  const start = await stores.begin(isShifted ? SHIFT.ids : 0, trials.length > 1)
  const results: TrialResult[] = []
  for (const trial of trials) {
    if (results.length > 0) {
      // A reset can deadlock with a background job. The remaining trials then get another world.
      const [reset] = await Promise.allSettled([stores.reset()])
      if (reset.status === 'rejected') break
      await sim.sleep(experiment.resetIdleMs ?? AFTER_RESET_MS)
    }
    const result = await new TrialRun({ run, sim, spec, stores, context }, trial).execute()
    results.push(result)
    const isStuck =
      result.holdsLock ||
      result.outage !== undefined ||
      [...result.calls, result.later?.call].some((call) => call?.hangs)
    if (isStuck || run.world.nowMs > MAX_WORLD_MS) break
  }
  const isConfirmed = judge !== undefined && failIfAnomalous(spec, run, judge, results[0]!)
  run.lesson = {
    ...start,
    results,
    setupEvents,
    isConfirmed,
    canReset: stores.canReset,
    isComplete: true,
  } satisfies ExperimentResult
  run.isOver = true
}

function failIfAnomalous(
  spec: Spec,
  run: ScriptRun,
  { finding, masks }: NonNullable<Experiment['judge']>,
  result: TrialResult,
): boolean {
  const { references, related } = run.script!.cached as Confirmation
  const anomalies = new Judge(spec, new Model(spec, masks), references)
    .anomaliesOf(result)
    .filter((one) => !knownEntryOf(spec, one))
  const anomaly = anomalies.find(({ id }) => id === finding) ?? anomalies[0]
  if (anomaly !== undefined)
    run.fail(
      failureOf(spec, anomaly, anomaly.id === finding ? related : undefined, (text) => run.world.secrets.mask(text)),
    )
  else if (hasMissed(result)) run.world.scheduler.missed++
  return anomaly?.id === finding
}
