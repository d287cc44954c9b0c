/** The body of one run: `setup`, then trials with a reset between them. */
import { EPOCH_MS } from '../../sim/node/clock.ts'
import { listOf, mustPass, oneOf } from '../../sim/validation/checked.ts'
import type { ScriptRun } from '../script/script-run.ts'
import { DRAIN_MS } from '../script/service-handle.ts'
import type { Simulation } from '../script/types.ts'
import type { Period } from '../search/data/instants.ts'
import { unique } from '../search/data/lists.ts'
import { type Spec, withDerivations } from '../search/data/spec.ts'
import type { Experiment, ExperimentResult } from '../search/data/trial.ts'
import { isTree } from '../search/data/values.ts'
import { sentRequests } from './recorder.ts'
import { TrialSequence } from './sequence.ts'
import { Stores } from './stores.ts'
import { varyAfterSetup, varyFromStart } from './variation.ts'

/** The schema and the migrations of a database run this long before the simulation starts, and finish within a minute. */
const MIGRATION: Period = [-3_600_000, -3_540_000]

/** The options as they apply in one run. */
export function specFor(spec: Spec, { derivations, settleMs = spec.settleMs }: Experiment): Spec {
  return withDerivations({ ...spec, settleMs }, derivations)
}

/** Call this before the world starts. */
export function prepareWorld(run: ScriptRun, { variation = {}, trials }: Experiment): void {
  varyFromStart(run, variation)
  for (const { target } of trials) if (target !== undefined) run.traffic.expectStep(target.step)
  if (trials[0]?.startsInTurn === true) run.services.startInTurn()
}

export async function runExperiment(
  given: Spec,
  experiment: Experiment,
  sim: Simulation,
  run: ScriptRun,
): Promise<ExperimentResult> {
  const { trials, idleMs, variation = {}, rounds = 0, maxSkipMs, isSurvey = false, hasOneReplica } = experiment
  const spec = specFor(given, experiment)
  const labels = trials.flatMap(({ operations }) => operations)
  mustPass(listOf(oneOf(Object.keys(spec.operations))), labels, 'bad-token', 'the operations of the token')

  const worldStartMs = Date.now() - run.world.nowMs
  const context = await spec.setup?.(sim)
  const setupEvents = run.world.hash.events
  const setupRequests = sentRequests(run, 0)
  await sim.sleep(idleMs)
  await varyAfterSetup(run, variation)
  const stores = new Stores(run, spec)
  const digest = await stores.begin(variation.ids ?? 0)
  const setupPeriods: Period[] = [
    [worldStartMs, Date.now()],
    [EPOCH_MS + MIGRATION[0], EPOCH_MS + MIGRATION[1]],
  ]

  if (hasOneReplica === true && trials[0]!.kind !== 'replicas') await stopOtherReplicas(run, spec)

  const keepsJournal = trials.length === 1 && experiment.variation === undefined
  const prepared = { run, sim, spec, stores, context, setupPeriods, keepsJournal, rounds, maxSkipMs, isSurvey }
  const outcome = await new TrialSequence(prepared, experiment).execute()
  const plans = unique(run.services.replicas.map(({ plan }) => plan))
  const replicas = plans.map(({ nodes }) => nodes).filter(({ length }) => length > 1)
  const rows = experiment.reportsRows === true ? stores.smallTables : undefined
  const start = { canReset: stores.canReset, digest, rows, setupEvents, setupRequests, replicas }
  const { secrets } = run.world
  // Everything that reports and tokens know about the services leaves the run here.
  return secrets.isEmpty ? { start, ...outcome } : mapTexts({ start, ...outcome }, (text) => secrets.mask(text))
}

/** This comes after `setup`, so that it leaves the same data, including random values, as in a world with all replicas. */
async function stopOtherReplicas(run: ScriptRun, { fakes }: Spec): Promise<void> {
  const others = run.services.replicas.filter(
    ({ node, plan }) => node.id !== plan.nodes[0] && !plan.isSpared && !fakes.includes(plan.name),
  )
  await run.act(() => {
    for (const { node } of others) {
      node.lost = true
      run.injector.begin({ kind: 'kill', node: node.id })
    }
  })
  await run.sleep(DRAIN_MS)
}

function mapTexts<Data>(data: Data, map: (text: string) => string): Data {
  if (typeof data === 'string') return map(data) as Data
  if (Array.isArray(data)) return data.map((item: unknown) => mapTexts(item, map)) as Data
  if (!isTree(data)) return data
  return Object.fromEntries(Object.entries(data).map(([key, item]) => [key, mapTexts(item, map)])) as Data
}
