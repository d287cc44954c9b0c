/** Finds the columns in which a job queue in SQL counts deliveries, by making it deliver a job a second time. */
import { unique } from '../data/lists.ts'
import type { Excuse } from '../data/masks.ts'
import { pathOf } from '../data/paths.ts'
import type { Trial } from '../data/trial.ts'
import { Comparer, type FoundDifference, numberIn } from '../judge/comparer.ts'
import { claimsOf } from '../learn/jobs.ts'
import { type Knowledge, masksOf } from '../learn/learn.ts'
import { overlaps, shortName } from '../learn/profile.ts'
import type { Planning, Worlds } from '../run/worlds.ts'

/** They outlast a lease of an hour, but not the half day after which queues archive their jobs. */
const ROUNDS = 2

/**
 * Loses the reply that hands a job to its worker, which has therefore done nothing yet. If all ends as usual, except that
 * numbers in the job's own row have grown by one, then those count attempts.
 */
export function* attemptCounters(worlds: Worlds, knowledge: Knowledge): Planning<readonly Excuse[]> {
  const { profile, preparation, maxSkipMs } = knowledge
  const all = profile.labels.flatMap((label) => claimsOf(profile, label).map((claim) => ({ label, claim })))
  const claims = Array.from(
    Map.groupBy(all, ({ claim }) => JSON.stringify([claim.id, claim.changed])).values(),
    ([first]) => first!,
  )
  const trials = claims.map(({ label, claim }): Trial => ({ kind: 'lose', operations: [label], target: claim.target }))
  const results = yield* worlds.separately(trials, { ...preparation, rounds: ROUNDS, maxSkipMs })
  const comparer = new Comparer(profile.spec, masksOf(knowledge))
  const counters = claims.flatMap(({ label, claim }, index) => {
    const effect = comparer.differences(profile.single(label).changes, profile.idle.changes)
    const differences = comparer
      .differences(results[index]!.changes, profile.single(label).changes)
      .filter(({ table }) => effect.some((one) => one.table === table))
    const countsAttempts = ({ table, column, before, now, serial }: FoundDifference): boolean =>
      column !== undefined &&
      before === undefined &&
      numberIn(now) === numberIn(serial) + 1 &&
      overlaps([shortName(table)], claim.writtenData)
    return differences.every(countsAttempts) ? differences.map(pathOf) : []
  })
  return unique(counters).map((path) => ({ path, reason: 'attempts' }))
}
