/** Looks days ahead once, to find out whether a service has background work that the ordinary trials do not cover. */
import type { Omission } from '../../results/operation-results.ts'
import { distinct } from '../data/lists.ts'
import { type Preparation, serialTrial, type TrialResult } from '../data/trial.ts'
import { AFTER_SETUP_MS, succeeded } from '../learn/alone.ts'
import { involvesReplicas, lateWrites, longTimersOf, occasionalWrites, roundOf } from '../learn/jobs.ts'
import type { Knowledge } from '../learn/learn.ts'
import { overlaps, Profile } from '../learn/profile.ts'
import { jobRaces } from '../plan/jobs.ts'
import { MAX_SKIP_MS, ROUNDS_FOR_A_DAY } from '../data/skips.ts'
import type { Planning, Worlds } from '../run/worlds.ts'

export interface Survey {
  /** The worlds in which to try background work. They pass through the rounds in which it was seen, and one more. */
  readonly preparation: Preparation & { readonly rounds: number }
  /** The operations that share data with a job, or that leave it work. */
  readonly labels: readonly string[]
  /** Of those, the ones that cause or prevent work of several steps after `settle`. */
  readonly withLateWork: readonly string[]
  /** The ones whose background work each replica might do. */
  readonly withReplicas: readonly string[]
  /** True if an idle system does more than send heartbeats. */
  readonly hasIdleWork: boolean
  readonly omissions: readonly Omission[]
}

/** The first round in which a job is tried again, and in which a lease of an hour has expired. */
const MIN_ROUNDS = 2

/** `known` has all operations that succeed alone. Returns undefined, without any run, if nothing runs in the background. */
export function* surveyJobs(
  worlds: Worlds,
  { profile: known, preparation: usual }: Pick<Knowledge, 'profile' | 'preparation'>,
  isQueue: (table: string) => boolean,
): Planning<Survey | undefined> {
  const hasTimers = [known.idle, ...known.singles].some(({ timers }) => timers.length > 0)
  if (known.idleSteps.length === 0 && !hasTimers && !known.labels.some((label) => involvesReplicas(known, label)))
    return undefined

  const replicated = Object.keys(known.spec.services).filter((service) => isReplicated(known, service))
  const hasReplicas = replicated.length > 0
  // The earliest state still has the jobs of `setup` pending. With one replica, no other can take over a job that is held.
  const candidates = distinct([
    { ...usual, idleMs: AFTER_SETUP_MS, hasOneReplica: hasReplicas },
    { ...usual, hasOneReplica: hasReplicas },
    { ...usual, hasOneReplica: false },
  ])
  let profile!: Profile
  let start!: Preparation
  let unsupported: TrialResult['unsupported']
  for (start of candidates) {
    const preparation = { ...start, rounds: ROUNDS_FOR_A_DAY, isSurvey: true }
    const skipping = yield* lookAhead(worlds, known, preparation)
    unsupported = [skipping.idle, ...skipping.singles].find((run) => run.unsupported)?.unsupported
    const { idle, singles } = unsupported ? yield* lookAhead(worlds, known, { ...preparation, maxSkipMs: 0 }) : skipping
    profile = new Profile(known.spec, { idle, singles: singles.filter(succeeded), hasPendingWork: false })
    if (singles.every(succeeded) && ![idle, ...singles].some(hasBrokenDown)) break
  }

  const { maxSkipMs = MAX_SKIP_MS } = profile.idle
  const late = new Map(profile.labels.map((label) => [label, lateWrites(profile, profile.single(label))]))
  const idleWork = occasionalWrites(profile.idle, ROUNDS_FOR_A_DAY + 1)
  const slowWork = idleWork.map(roundOf)
  const lastRound = Math.max(0, ...slowWork, ...[...late.values()].flat().map(({ round }) => round))
  const withLateWork = profile.labels.filter((label) => late.get(label)!.some(({ isPolled }) => !isPolled))
  const withReplicas = profile.labels.filter((label) => {
    const hasJob = late.get(label)!.length > 0 || known.backgroundMs(label) > 0
    return (
      start.hasOneReplica === true && (involvesReplicas(known, label) || (hasJob && hasReplicatedJobs(profile, label)))
    )
  })
  const labels = profile.labels.filter(
    (label) =>
      [...withLateWork, ...withReplicas].includes(label) ||
      jobRaces(profile, label, ROUNDS_FOR_A_DAY + 1, isQueue).length > 0,
  )
  const hasCrash = [profile.idle, ...profile.singles].some(hasBrokenDown)
  const isSoon = lastRound === 0 && idleWork.length === 0
  const rounds = hasCrash ? ROUNDS_FOR_A_DAY + 1 : isSoon ? 0 : Math.max(MIN_ROUNDS, lastRound + 1)
  const crashing = profile.labels.filter((label) => hasBrokenDown(profile.single(label)))
  return {
    preparation: { ...start, rounds, maxSkipMs },
    labels: distinct([...labels, ...crashing]),
    withLateWork,
    withReplicas,
    hasIdleWork: idleWork.length > 0 || hasBrokenDown(profile.idle),
    omissions: [
      ...unseenWork(known, profile, maxSkipMs),
      ...(unsupported ? [{ kind: 'unsupported job', ...unsupported } as const] : []),
      ...(maxSkipMs > 0 && maxSkipMs < MAX_SKIP_MS ? [{ kind: 'short skips', maxSkipMs } as const] : []),
      ...(start.hasOneReplica === true
        ? []
        : replicated.map((service): Omission => ({ kind: 'one replica', service }))),
    ],
  }
}

/** Runs an idle system for days, and then each operation that its jobs could notice. */
function* lookAhead(
  worlds: Worlds,
  known: Profile,
  preparation: Preparation,
): Planning<{ idle: TrialResult; singles: readonly TrialResult[] }> {
  const [idle] = yield* worlds.separately([serialTrial()], preparation)
  const { idleSteps } = new Profile(known.spec, { idle: idle!, singles: [], hasPendingWork: false })
  const [read, written] = [idleSteps.flatMap((step) => step.readData), idleSteps.flatMap((step) => step.writtenData)]
  const labels = known.labels.filter(
    (label) =>
      !known.spec.operations[label]!.isRead &&
      (overlaps(known.writes(label), distinct(read)) ||
        overlaps(known.touches(label), distinct(written)) ||
        longTimersOf(known.single(label)) !== longTimersOf(known.idle) ||
        involvesReplicas(known, label) ||
        known.backgroundMs(label) > 0),
  )
  const singles = yield* worlds.separately(
    labels.map((label) => serialTrial(label)),
    { ...preparation, maxSkipMs: idle!.maxSkipMs },
  )
  return { idle: idle!, singles }
}

function hasBrokenDown({ crashes, outage }: TrialResult): boolean {
  return crashes.length > 0 || outage !== undefined
}

function isReplicated({ spec }: Profile, service: string): boolean {
  const { replicas = 1, faults } = spec.services[service] ?? {}
  return replicas > 1 && faults !== false && !spec.fakes.includes(service)
}

/** Whether a service with replicas does any of the work that follows the response, or polls for it. */
function hasReplicatedJobs(profile: Profile, label: string): boolean {
  const { durationMs } = profile.single(label).calls[0]!
  const afterwards = profile.single(label).steps.filter(({ atMs }) => atMs > durationMs)
  return afterwards.some(({ from }) => isReplicated(profile, from))
}

/** What may be due even later than the rounds reach. */
function unseenWork(known: Profile, profile: Profile, maxSkipMs: number): Omission[] {
  const quiet = profile.labels.filter(
    (label) => known.backgroundMs(label) === 0 && lateWrites(profile, profile.single(label)).length === 0,
  )
  const polled = quiet.flatMap((label) => known.changedTables(label)).filter((table) => profile.isPolled(table))
  const unfired = [profile.idle, ...profile.singles]
    .flatMap(({ timers }) => timers)
    .filter(({ delayMs }) => delayMs > Math.max(maxSkipMs, known.spec.settleMs))
  const schedules = [profile.idle, ...profile.singles].flatMap(({ unreadableSchedules = [] }) => unreadableSchedules)
  return [
    ...schedules.map((expression): Omission => ({ kind: 'schedule', expression })),
    ...polled.map((path): Omission => ({ kind: 'later work', path })),
    ...Array.from(
      Map.groupBy(unfired, ({ service }) => service),
      ([service, timers]): Omission => ({
        kind: 'timer',
        service,
        dueMs: Math.min(...timers.map((one) => one.delayMs)),
      }),
    ),
  ]
}
