/** Plans the trials of jobs that run without a call, or long after it. Each needs a world of its own. */
import { isWrite } from '../../../sim/protocols/steps.ts'
import { STATUS_AFTER_WORK } from '../../results/operation-results.ts'
import { distinct } from '../data/lists.ts'
import { lastJobStepOf, serialTrial, type Trial } from '../data/trial.ts'
import { isEffective, roundOf } from '../learn/jobs.ts'
import { type DataSet, overlaps, type Profile, type ProfiledStep } from '../learn/profile.ts'
import { ERROR_STATUSES } from './faults.ts'
import { holdMs, MAX_BACKGROUND_HOLD_MS } from './races.ts'
import { isTried } from './steps.ts'

/** Steps of one process that are at most this far apart may belong to the same run of a job. */
const MAX_JOB_PAUSE_MS = 4000
/** Steps that follow each other without a timer in between. */
const MAX_ROUND_TRIP_MS = 100

/** The requests of an idle system up to the first reading of its state. */
function jobRequests({ spec, idleSteps }: Profile, rounds: number): readonly ProfiledStep[] {
  return idleSteps.filter(
    (step) =>
      step.kind === 'request' &&
      step.form !== 'blocking' &&
      !spec.fakes.includes(step.from) &&
      (rounds === 0 ? step.atMs <= spec.settleMs : roundOf(step) <= rounds),
  )
}

function firstOfEach(steps: readonly ProfiledStep[]): readonly ProfiledStep[] {
  return Array.from(Map.groupBy(steps, ({ id }) => id).values(), ([first]) => first!)
}

/** The steps of the same process that lead up to this one, and the step itself. */
function runUpTo(requests: readonly ProfiledStep[], last: ProfiledStep, maxPauseMs: number): readonly ProfiledStep[] {
  const run = [last]
  for (const step of requests.slice(0, requests.indexOf(last)).reverse()) {
    if (run[0]!.atMs - step.atMs > maxPauseMs || last.atMs - step.atMs > MAX_JOB_PAUSE_MS) break
    if (step.replica === last.replica && step.from === last.from) run.unshift(step)
  }
  return run
}

/**
 * Races an operation with each job that shares data with it, both ways: the job is held between reading what the
 * operation writes and acting on it, and the operation between reading what the job writes and its own writes.
 * `isQueue` recognises the tables of job queues, whose races are the business of their library.
 */
export function jobRaces(
  profile: Profile,
  label: string,
  rounds: number,
  isQueue: (table: string) => boolean,
): readonly Trial[] {
  if (profile.spec.operations[label]!.isRead) return []
  const { durationMs } = profile.single(label).calls[0]!
  const calls = profile.stepsOf(label).filter(({ atMs }) => atMs <= durationMs)
  const requests = jobRequests(profile, rounds)
  // Only what the operation writes during the hold matters. The times of a heartbeat also differ from an idle run.
  const duringHold = profile.stepsOf(label).filter(({ atMs }) => atMs <= durationMs + MAX_BACKGROUND_HOLD_MS)
  const written = duringHold.flatMap(({ writtenData }) => writtenData).filter((table) => !isQueue(table))
  const gapMs = holdMs(profile, label)
  const trials = firstOfEach(requests.filter(isEffective)).flatMap((write): Trial[] => {
    const readsWritten = ({ id, readData }: ProfiledStep): boolean => id !== write.id && overlaps(readData, written)
    const burst = runUpTo(requests, write, MAX_ROUND_TRIP_MS)
    const recent = runUpTo(requests, write, MAX_JOB_PAUSE_MS)
    // A job that has marked a row as taken relies on that for as long as it works.
    const claims = requests
      .slice(0, requests.indexOf(write))
      .filter((step) => step.from === write.from && isEffective(step) && overlaps(step.writtenData, write.writtenData))
    const read = burst.find(readsWritten) ?? [...claims, ...recent].reverse().find(readsWritten)
    // A job that has first marked its work as begun may rightly call another system after the operation.
    const isFirstWrite = recent.find(isEffective) === write
    const isCall = profile.spec.fakes.includes(write.to)
    const actsOnRead = isCall ? isFirstWrite : overlaps(write.writtenData, written)
    const job = (read ?? burst[0]!).target
    const stale = write.writtenData.filter((table) => !isQueue(table) && !isCall)
    return [
      ...(read && actsOnRead
        ? [{ kind: 'background', operations: [label], job, target: write.target, gapMs } as const]
        : []),
      ...writesAfterReading(calls, stale).map(({ target }): Trial => ({
        kind: 'delay',
        operations: [label],
        job,
        target,
        gapMs: MAX_BACKGROUND_HOLD_MS,
      })),
    ]
  })
  return distinct(trials)
}

function writesAfterReading(steps: readonly ProfiledStep[], data: DataSet): readonly ProfiledStep[] {
  const requests = steps.filter(({ kind }) => kind === 'request')
  const read = requests.findIndex((step) => !isWrite(step) && overlaps(step.readData, data))
  return read < 0 ? [] : requests.slice(read).filter((step) => isWrite(step) && isTried(step))
}

/** The serial runs that a race with a job is compared with: the call right before the job, right after it, and later. */
export function aroundJob(profile: Profile, trial: Trial): readonly Trial[] {
  if (trial.job === undefined) return []
  const { spec } = profile
  const call = serialTrial(...trial.operations)
  return [
    { ...call, job: trial.job, gapMs: MAX_BACKGROUND_HOLD_MS },
    ...[MAX_BACKGROUND_HOLD_MS, spec.settleMs].map((pauseMs) => ({ ...call, job: lastJobStepOf(trial), pauseMs })),
    ...imminentRun(profile, trial).map(({ target }) => ({ ...call, job: target, gapMs: MAX_BACKGROUND_HOLD_MS })),
  ]
}

/**
 * The start of the job's next run, if that is so soon that a call after any pause may overlap it, and so be discarded as
 * a reference. A call for which the next run is held cannot.
 */
function imminentRun(profile: Profile, trial: Trial): readonly ProfiledStep[] {
  const { idleSteps } = profile
  const { step, occurrence } = lastJobStepOf(trial)!
  const last = idleSteps.find(({ target }) => target.step === step && target.occurrence === occurrence)
  const next = last && idleSteps.slice(idleSteps.indexOf(last) + 1).find(({ id }) => id === trial.job!.step)
  const reachMs = MAX_JOB_PAUSE_MS + profile.single(trial.operations[0]!).calls[0]!.durationMs
  return next !== undefined && next.atMs - last!.atMs <= reachMs ? [next] : []
}

/** The first write of each kind with which pending jobs change `data`, unless the faults of an operation cover it. */
export function pendingWrites(profile: Profile, rounds: number, data: DataSet): readonly ProfiledStep[] {
  const writes = jobRequests(profile, rounds).filter((step) => isEffective(step) && overlaps(step.writtenData, data))
  const covered = new Set(profile.labels.flatMap((label) => profile.stepsOf(label).map(({ id }) => id)))
  return firstOfEach(writes).filter(({ id }) => !covered.has(id))
}

/** Loses each of these writes of an idle system, and loses the reply or kills the process after each commit. */
export function pendingFaults({ spec, idleSteps }: Profile, writes: readonly ProfiledStep[]): readonly Trial[] {
  return writes.flatMap((write): Trial[] => {
    const reply = idleSteps
      .slice(idleSteps.indexOf(write))
      .find(({ kind, connection, key }) => kind === 'response' && connection === write.connection && key === write.key)
    const kinds = spec.services[write.from]?.faults === false ? (['lose'] as const) : (['lose', 'kill'] as const)
    const afterCommit = write.effect === 'commit' && reply ? kinds.map((kind) => ({ kind, target: reply.target })) : []
    const loss = { kind: 'lose', target: write.target } as const
    const lostReplies = afterCommit.filter(({ kind }) => kind === 'lose')
    const errors = [
      ...ERROR_STATUSES.map((status) => ({ ...loss, status })),
      ...lostReplies.map((lostReply) => ({ ...lostReply, status: STATUS_AFTER_WORK })),
    ]
    const isToProvider = write.isHttp === true && spec.fakes.includes(write.to)
    return [loss, ...afterCommit, ...(isToProvider ? errors : [])].map((one) => ({ ...one, operations: [] }))
  })
}

/** Runs the operations on all replicas: once as it comes, and once for each write, which waits for the other replicas. */
export function replicaTrials(operations: readonly string[], writes: readonly ProfiledStep[]): readonly Trial[] {
  const held = firstOfEach(writes).filter(({ target }) => target.occurrence === 0 && target.idleSizes === undefined)
  return [
    { kind: 'replicas', operations },
    ...held.map(({ target }): Trial => ({ kind: 'replicas', operations, target, gapMs: MAX_BACKGROUND_HOLD_MS })),
  ]
}
