/** The part of a check that concerns timers, pending jobs, leases and replicas. See contributing/verdicts.md. */
import type { Omission, OperationsResult, UnknownReason } from '../../results/operation-results.ts'
import type { SearchControl } from '../../../explore/scenario/directed-search.ts'
import { distinct, minus, unique } from '../data/lists.ts'
import type { Excuse } from '../data/masks.ts'
import { coveredBy, pathOf, serviceOf, shortPath } from '../data/paths.ts'
import type { Trial, TrialResult } from '../data/trial.ts'
import { mergedCounts } from '../explain/result.ts'
import { Comparer } from '../judge/comparer.ts'
import { judgeReplicas } from '../judge/replicas.ts'
import { SerialRuns } from '../judge/serial-runs.ts'
import { type Knowledge, masksOf } from '../learn/learn.ts'
import { Profile, shortName } from '../learn/profile.ts'
import type { Planning, Worlds } from '../run/worlds.ts'
import { attemptCounters } from './attempts.ts'
import { LongRuns } from './long-runs.ts'
import { type JobPlan, planJobs, referencesFor } from './plan.ts'
import { type Survey, surveyJobs } from './survey.ts'

/** Trials that are judged together, with the serial runs that they are compared with. */
export interface Pass {
  readonly knowledge: Knowledge
  readonly references: readonly TrialResult[]
  readonly results: readonly TrialResult[]
  readonly untried?: readonly Trial[]
}

/** What is known about background work before the ordinary trials begin. */
export interface Background {
  /** For the ordinary trials. It leaves out what counts attempts, and what replicas repeat even without a fault. */
  readonly knowledge: Knowledge
  readonly omissions: readonly Omission[]
  /** Set if there are trials besides the ordinary ones. `pass` has the results of those on all replicas. */
  readonly jobs?: { readonly pass: Pass; readonly trials: readonly Trial[] }
}

export function* learnBackground(worlds: Worlds, learned: Knowledge): Planning<Background> {
  if (!worlds.can('skip time')) return { knowledge: learned, omissions: [] }
  const { spec, observations } = learned.profile
  const withInvisible = new Profile(spec, { ...observations, singles: [...observations.singles, ...learned.invisible] })
  const { paths } = masksOf({ ...learned, profile: withInvisible }).excuses
  const queues = new Set(paths.filter(({ reason }) => reason === 'job queue').map(({ path }) => shortName(path)))
  const isQueue = (table: string): boolean => queues.has(table)
  const survey = yield* surveyJobs(worlds, { ...learned, profile: withInvisible }, isQueue)
  if (survey === undefined) return { knowledge: learned, omissions: [] }

  const limited = { ...learned, maxSkipMs: survey.preparation.maxSkipMs }
  const usual = excusing(limited, yield* attemptCounters(worlds, limited))
  if (survey.labels.length === 0 && !survey.hasIdleWork) return { knowledge: usual, omissions: survey.omissions }

  const knowledge = yield* new LongRuns(worlds, usual, survey.preparation).learn(survey.labels)
  const plan = planJobs(survey, knowledge, isQueue)
  const references = yield* worlds.separately(
    referencesFor(knowledge.profile, [...plan.replicas, ...plan.trials]),
    survey.preparation,
  )
  const pass = { knowledge, references, results: yield* worlds.separately(plan.replicas, survey.preparation) }
  const { repeated, ownRows } = replicaEffects(pass, learned.profile)
  const { trials, unraced } = withoutFailingCalls(plan, pass)
  const unchecked = learned.unchecked.filter((reason) => !hasLateEffect(reason, survey, knowledge))
  return {
    knowledge: { ...excusing(usual, repeated), unchecked },
    omissions: [...survey.omissions, ...ownRows, ...unraced],
    jobs: { pass, trials },
  }
}

/** Runs the races and faults of jobs that fall to this shard. */
export function* tryJobs(
  worlds: Worlds,
  { pass, trials: all }: NonNullable<Background['jobs']>,
  { index, of }: SearchControl['shard'] = { index: 1, of: 1 },
): Planning<Pass> {
  const trials = all.filter((_, position) => position % of === index - 1)
  const runs = yield* worlds.runUnlessStopped(
    trials.map((trial) => ({ ...pass.knowledge.preparation, trials: [trial] })),
    (position) => ({ progress: `trying background work, trial ${position + 1} of ${trials.length}` }),
  )
  const results = [...(index === 1 ? pass.results : []), ...runs.flatMap((run) => run?.results ?? [])]
  return { ...pass, results, untried: trials.filter((_, position) => runs[position] === undefined) }
}

/** Adds the result of a further pass. Of what that has left out, only the data that it alone has seen is news. */
export function withPass(result: OperationsResult, pass: OperationsResult): OperationsResult {
  const isAboutData = (omission: Omission): boolean =>
    ['masked', 'excused', 'idle rows', 'drift'].includes(omission.kind)
  return {
    ...result,
    trials: mergedCounts([...result.trials, ...pass.trials]),
    missedSteps: result.missedSteps + pass.missedSteps,
    known: Object.fromEntries(
      Object.entries(result.known).map(([entry, count]) => [entry, count + pass.known[entry]!]),
    ),
    repaired: unique([...result.repaired, ...pass.repaired]),
    omissions: distinct([...result.omissions, ...pass.omissions.filter(isAboutData)]),
    remarks: distinct([...result.remarks, ...pass.remarks]),
    guesses: distinct([...(result.guesses ?? []), ...(pass.guesses ?? [])]),
    unknown: distinct([...result.unknown, ...pass.unknown]),
  }
}

function excusing(knowledge: Knowledge, paths: readonly Excuse[]): Knowledge {
  return { ...knowledge, amend: (excuses) => knowledge.amend({ ...excuses, paths: [...excuses.paths, ...paths] }) }
}

/** The data that the replicas repeat, whether or not the test accepts that, and the rest in which they differ from one. */
function replicaEffects(
  { knowledge, references, results }: Pass,
  usual: Profile,
): { repeated: Excuse[]; ownRows: Omission[] } {
  const { spec, idle, singles } = knowledge.profile
  const runs = [idle, ...singles, ...references.filter(({ trial }) => trial.kind === 'serial')]
  const serial = new SerialRuns({ ...spec, atLeastOnce: [] }, masksOf(knowledge, references), runs)
  const rulings = results.map((result) => ({ trial: result.trial, ...judgeReplicas(result, serial) }))
  const duplicates = rulings.flatMap(({ anomaly }) => anomaly?.differences ?? [])
  // Equal calls to a fake that may be repeated count as one already.
  const countsOnce = (path: string): boolean =>
    spec.fakes.includes(serviceOf(path)) && coveredBy(spec.atLeastOnce)(path)
  const others = minus(unique(rulings.flatMap(({ excused = [] }) => excused.map(pathOf))), duplicates.map(pathOf))
  const misleading = rulings.flatMap(({ trial: { operations, target }, anomaly }) => {
    // What is repeated only after `settle` cannot mislead the ordinary trials.
    const run =
      operations.length === 0 ? usual.idle : usual.singles.find(({ trial }) => trial.operations[0] === operations[0])
    return target === undefined ? (anomaly?.differences.filter(({ table }) => run?.changes.tables[table]) ?? []) : []
  })
  return {
    repeated: unique(misleading.map(pathOf))
      .filter((path) => !countsOnce(path))
      .map((path) => ({ path, reason: 'replicas' })),
    ownRows: others.map((path) => ({ kind: 'per replica', path: shortPath(spec, path) })),
  }
}

/** An operation that fails by the time a job runs, perhaps because its login has expired, cannot race with it. */
function withoutFailingCalls(plan: JobPlan, { knowledge, references }: Pass): { trials: Trial[]; unraced: Omission[] } {
  const keyOf = ({ operations, job }: Trial): string => JSON.stringify([operations, job])
  const working = new Set(references.filter(({ calls }) => calls[0]?.outcome === 'ok').map(({ trial }) => keyOf(trial)))
  const fails = (trial: Trial): boolean => trial.job !== undefined && !working.has(keyOf(trial))
  const names = plan.trials
    .filter(fails)
    .map(({ operations }) => knowledge.profile.spec.operations[operations[0]!]!.name)
  return {
    trials: plan.trials.filter((trial) => !fails(trial)),
    unraced: unique(names).map((operation) => ({ kind: 'job race', operation })),
  }
}

/** An operation whose only effect comes after `settle`, such as a delayed mail, is checked with the jobs. */
function hasLateEffect(reason: UnknownReason, { withLateWork }: Survey, knowledge: Knowledge): boolean {
  const { spec, labels, idle } = knowledge.profile
  if (reason.kind !== 'no effect' || ![withLateWork, labels].every((some) => some.includes(reason.operation)))
    return false
  const { changes } = knowledge.profile.single(reason.operation)
  return new Comparer(spec, masksOf(knowledge)).differences(changes, idle.changes).length > 0
}
