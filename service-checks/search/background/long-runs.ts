/** Learns the serial runs of worlds in which time is skipped, or in which each service has one replica. */
import { pathOf } from '../data/paths.ts'
import type { Excuse, Excuses } from '../data/masks.ts'
import { minus, unique } from '../data/lists.ts'
import { type Preparation, serialTrial } from '../data/trial.ts'
import { Comparer } from '../judge/comparer.ts'
import { succeeded } from '../learn/alone.ts'
import { type Knowledge, masksOf } from '../learn/learn.ts'
import type { OriginLearner } from '../learn/origins.ts'
import { Profile } from '../learn/profile.ts'
import type { Planning, Worlds } from '../run/worlds.ts'

export class LongRuns {
  private readonly worlds: Worlds
  private readonly usual: Knowledge
  private readonly preparation: Preparation
  private readonly learner: OriginLearner

  /** `usual` is what the ordinary serial runs have shown. */
  constructor(worlds: Worlds, usual: Knowledge, preparation: Preparation) {
    this.worlds = worlds
    this.usual = usual
    this.preparation = preparation
    this.learner = usual.learner.continuedWith(preparation)
  }

  /** Runs that have been made before are not repeated. */
  *learn(labels: readonly string[]): Planning<Knowledge> {
    const { usual, preparation, learner } = this
    const trials = [serialTrial(), ...labels.map((label) => serialTrial(label))]
    const [idle, ...singles] = yield* this.worlds.separately(trials, preparation)
    const changing = [idle!, ...singles].filter(
      ({ changes, later }) => Object.keys((later?.changes ?? changes).tables).length > 0,
    )
    yield* learner.examine(changing.map(({ trial }) => trial))
    const observations = { idle: idle!, singles: singles.filter(succeeded), hasPendingWork: false }
    const profile = new Profile(usual.profile.spec, observations)
    const known = { ...usual, profile, preparation, learner, unchecked: [], startUpRuns: [] }
    const routine = masksOf(usual).excuses
    const further = [...recurringWork(known), ...archivedCounters(profile, usual.profile, routine)]
    return { ...known, amend: (excuses) => usual.amend(withSlowJobs(excuses, routine, further)) }
  }
}

/** What keeps changing after one call, as with a daily digest. How often depends on how long a trial takes. */
function recurringWork(known: Knowledge): readonly Excuse[] {
  const comparer = new Comparer(known.profile.spec, masksOf(known))
  const differences = known.profile.singles.flatMap(({ changes, later }) =>
    later === undefined ? [] : comparer.differences(later.changes, changes),
  )
  return unique(differences.map(pathOf)).map((path) => ({ path, reason: 'recurring' }))
}

/** A queue may later move a finished job to another table, and its count of attempts with it. */
function archivedCounters(long: Profile, usual: Profile, { paths }: Excuses): readonly Excuse[] {
  const tablesOf = ({ singles }: Profile): string[] =>
    unique(singles.flatMap(({ changes }) => Object.keys(changes.tables)))
  const archives = minus(tablesOf(long), tablesOf(usual))
  const columns = paths.filter(({ reason }) => reason === 'attempts').map(({ path }) => path.split('.').at(-1)!)
  return archives.flatMap((table) =>
    columns.map((column): Excuse => ({ path: `${table}.${column}`, reason: 'attempts' })),
  )
}

/** Tells the changes that take hours from heartbeats, which the ordinary runs have seen too. */
function withSlowJobs(excuses: Excuses, routine: Excuses, further: readonly Excuse[]): Excuses {
  const isSlow = ({ path, reason }: Excuse): boolean =>
    reason === 'idle' && !routine.paths.some((one) => one.path === path)
  const routineRows = new Set(routine.idleRows.map(({ fingerprint }) => fingerprint))
  return {
    ...excuses,
    paths: [...excuses.paths.map((one): Excuse => (isSlow(one) ? { ...one, reason: 'recurring' } : one)), ...further],
    idleRows: excuses.idleRows.map((row) => (routineRows.has(row.fingerprint) ? row : { ...row, isSlow: true })),
    counterIds: [...excuses.counterIds, ...routine.counterIds],
  }
}
