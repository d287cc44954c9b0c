/** Prepares the replay of a finding. Tokens do not store the serial outcomes, because a fix may change them. */
import { planRun } from '../../explore/plan/plan-run.ts'
import { executeRun } from '../../explore/run/run.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { Evidence, Executor } from '../search/data/executor.ts'
import type { Excuses } from '../search/data/masks.ts'
import { serviceOf } from '../search/data/paths.ts'
import type { Spec } from '../search/data/spec.ts'
import type { Confirmation, Experiment } from '../search/data/trial.ts'
import { fingerprintOf } from '../search/judge/rows.ts'
import { OriginLearner } from '../search/learn/origins.ts'
import { inSimulation } from './executor.ts'
import { specFor } from './experiment.ts'
import { type Planning, Worlds } from '../search/run/worlds.ts'

/** How tokens of version 0.3 describe a finding. */
interface FormerConfirmation extends Omit<Confirmation, 'excuses'> {
  readonly masks: {
    readonly random: readonly string[]
    /** A sentence for each path. */
    readonly bookkeeping: Readonly<Record<string, string>>
    /** A table, a space and the JSON of a masked row. */
    readonly idleRows: readonly string[]
    readonly essential: readonly string[]
  }
}

/** The experiment of a token of any version. */
export function experimentOf(stored: unknown): Experiment {
  const { judge, ...experiment } = stored as Experiment & { readonly judge?: FormerConfirmation }
  if (judge === undefined) return experiment
  const { masks, ...confirmation } = judge
  return { ...experiment, confirms: { ...confirmation, excuses: excusesOfFormer(masks) } }
}

function excusesOfFormer({ random, bookkeeping, idleRows, essential }: FormerConfirmation['masks']): Excuses {
  const counters = Object.keys(bookkeeping).filter((path) => bookkeeping[path] === 'issues ids')
  const counted = random.filter((path) => counters.some((counter) => serviceOf(counter) === serviceOf(path)))
  return {
    paths: Object.keys(bookkeeping).map((path) => ({ path, reason: 'recorded' })),
    idleRows: idleRows.map((row) => {
      const tableEnd = row.indexOf(' {')
      return { table: row.slice(0, tableEnd), fingerprint: fingerprintOf(row.slice(tableEnd + 1)) }
    }),
    essential,
    counterIds: counted.map((path) => ({ path, first: 0 })),
  }
}

/** Runs the serial trials and their twins on the code as it is now. */
export function evidenceFor(scenario: Scenario, spec: Spec, experiment: Experiment): Evidence {
  const fail = (reason: string): never => {
    throw new UsageError(
      'bad-token',
      `${scenario.name} cannot be replayed, because it now fails without faults: ${reason}`,
    )
  }
  const planning = inSimulation(experiment.confirms!.seed, (executor) =>
    gatherEvidence(specFor(spec, experiment), experiment, executor),
  )
  let batch = planning.next([])
  while (batch.done !== true) {
    const lessons = batch.value.map(({ seed, script }) => {
      const { lesson, violations } = executeRun(scenario, { ...planRun(scenario, seed, scenario.defaults), script })
      return violations[0] === undefined ? lesson : fail(violations[0].summary)
    })
    batch = planning.next(lessons)
  }
  const firstCalls = batch.value.references.flatMap(({ trial, calls }) =>
    trial.pauseMs === undefined && trial.job === undefined ? calls.slice(0, 1) : [],
  )
  const failed = firstCalls.find(({ outcome }) => outcome !== 'ok')
  return failed === undefined ? batch.value : fail(`${failed.operation} got ${failed.text}`)
}

function* gatherEvidence(
  spec: Spec,
  { trials, confirms, derivations = {}, ...preparation }: Experiment,
  executor: Executor,
): Planning<Evidence> {
  const worlds = new Worlds(executor)
  worlds.derivations = derivations
  const references = yield* worlds.separately(confirms!.references, preparation)
  const learner = new OriginLearner(spec, worlds, preparation)
  const changing = references.filter(({ calls, changes }) => calls.length + Object.keys(changes.tables).length > 0)
  yield* learner.examine([...changing.map(({ trial }) => trial), ...trials])
  const states = Object.assign({}, ...references.map(({ changes }) => worlds.serialStates.ofGrowing(changes.tables)))
  return { references, origins: learner.origins, states }
}
