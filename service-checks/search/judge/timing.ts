/** The rules for trials without a second concurrent call or a fault, in which only the timing or the order differs. */
import { pathOf, serviceOf } from '../data/paths.ts'
import { type Changes, lastJobStepOf, type Trial, type TrialResult } from '../data/trial.ts'
import type { Ruling } from './anomaly.ts'
import type { FoundDifference } from './comparer.ts'
import { isOvershoot, judgeFault } from './fault.ts'
import { overlapsJob } from './overlap.ts'
import { hasSameWinners } from './race.ts'
import type { SerialRuns } from './serial-runs.ts'
import { passWithGuesses } from './tolerated.ts'

/** One call must have the same effect whether its background work comes early or late. */
export function judgeDelay(result: TrialResult, serial: SerialRuns): Ruling {
  const ruling = judgeFault(result, serial)
  // A call that fails has run into a timeout, for which the rules of faults apply.
  if (ruling.anomaly === undefined || result.calls[0]!.outcome !== 'ok') return ruling
  return { anomaly: { ...ruling.anomaly, symptom: { kind: 'depends on schedule' }, retry: undefined } }
}

/**
 * A call that races with a job must end as it does right before or after that job. A job need not be atomic, so if it
 * was interrupted, only this counts: the columns that the call changes, a row that it removes, an effect that both have,
 * and a call to another system. If the call was interrupted instead, all that either of them changes counts.
 * The guess `interrupted job` shows the rest.
 */
export function judgeBackground(result: TrialResult, serial: SerialRuns): Ruling {
  const { kind, operations } = result.trial
  const label = operations[0]!
  if (result.calls[0]?.outcome !== 'ok') return {}
  const sinceSetup = (changes: Changes): readonly FoundDifference[] =>
    serial.comparer.differences(changes, { ...changes, tables: {} })
  const [own, ofJobs] = [serial.effectOf(label), sinceSetup(serial.untouched)]
  const ofBoth = serial.once(label).flatMap(({ changes }) => sinceSetup(changes))
  const counts = (one: FoundDifference): boolean => {
    const isSamePath = (other: FoundDifference): boolean => pathOf(other) === pathOf(one)
    if (kind === 'delay') return [...own, ...ofJobs].some(isSamePath)
    // The effect of a call includes what it keeps the job from doing, which an interrupted job may have done already.
    const isWritten = ofBoth.some((other) => isSamePath(other) && other.row === one.row)
    if (one.column !== undefined) return isOvershoot(one) || (own.some(isSamePath) && isWritten)
    if (one.now === undefined) return false
    const isBack = ofBoth.some((other) => isSamePath(other) && other.now === undefined)
    const isStaleCall = serviceOf(one.table) === result.hit?.service && serial.spec.fakes.includes(result.hit.service)
    return (one.isDuplicate === true && ofJobs.some(isSamePath)) || (own.some(isSamePath) && (isBack || isStaleCall))
  }
  // A call that is timed against another step may come in the middle of this job, and meet the same bug.
  const isAroundThisJob = ({ job, pauseMs }: Trial): boolean =>
    job === undefined || job.step === (pauseMs === undefined ? result.trial.job : lastJobStepOf(result.trial))?.step
  const runs = serial
    .of(label)
    .filter((run) => isAroundThisJob(run.trial) && !overlapsJob(run, result.trial) && hasSameWinners(result, run))
  const all = serial.matches(result, runs)
  const worksAfterJob = runs.some(
    ({ trial: { job, pauseMs } }) =>
      job !== undefined && (pauseMs !== undefined || job.occurrence > result.trial.job!.occurrence),
  )
  // What the call achieves both before and after the step, it must also achieve during it.
  const isAlwaysWrong = (one: FoundDifference): boolean =>
    worksAfterJob &&
    own.some((other) => pathOf(other) === pathOf(one)) &&
    all.every(({ differences }) => differences.some((other) => pathOf(other) === pathOf(one) && other.now === one.now))
  const matches = all.map((match) => ({
    serial: match.serial,
    differences: match.differences.filter((one) => counts(one) || isAlwaysWrong(one)),
  }))
  if (matches.length === 0) return {}
  const accepted = all.filter((_, index) => matches[index]!.differences.length === 0)
  if (accepted.length > 0) return passWithGuesses(result, accepted, serial)
  const symptom = { kind: kind === 'delay' ? 'depends on schedule' : 'overwritten by background' } as const
  return { anomaly: { symptom, result, ...matches[0]! } }
}

/** Operations that are declared with `anyOrder` must end alike in both orders. */
export function judgeOrder(result: TrialResult, serial: SerialRuns): Ruling {
  const [a, b] = result.trial.operations as [string, string]
  if (a === b || ![a, b].every((label) => serial.spec.operations[label]!.isOrderFree)) return {}
  const matches = serial.matches(result, serial.of(b, a))
  if (matches.length === 0) return {}
  const equal = matches.filter((match) => match.differences.length === 0)
  if (equal.length > 0) return passWithGuesses(result, equal, serial)
  const { serial: run, differences } = matches[0]!
  return { anomaly: { symptom: { kind: 'depends on order' }, result, serial: run, differences } }
}

/** An operation that works after the replicas have started in turn must also work after they have started together. */
export function judgeStartUp(result: TrialResult, serial: SerialRuns): Ruling {
  if (result.calls[0]!.outcome === 'ok') return {}
  const inTurn = serial.once(result.trial.operations[0]!).find(({ trial }) => trial.startsInTurn === true)
  return inTurn === undefined
    ? {}
    : { anomaly: { symptom: { kind: 'start-up' }, result, serial: inTurn, differences: [] } }
}
