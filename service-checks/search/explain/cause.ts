/** Explains an anomaly by the steps of its trial. */
import type { Cause } from '../../results/finding-cause.ts'
import type { Spec } from '../data/spec.ts'
import { type Anomaly, checkOf } from '../judge/anomaly.ts'
import type { SerialRuns } from '../judge/serial-runs.ts'
import { faultCause } from './fault-cause.ts'
import { nameJobSteps } from './queued-jobs.ts'
import { RaceExplainer } from './race-cause.ts'
import { actionsOf } from './timeline.ts'

/** Undefined if the steps show no cause, as for a bug in memory, or if the trial has shared its world. */
export function causeOf(spec: Pick<Spec, 'fakes'>, anomaly: Anomaly, serial: SerialRuns): Cause | undefined {
  const cause = findCause(spec, anomaly, serial)
  return cause && nameJobSteps(cause, anomaly)
}

function findCause(spec: Pick<Spec, 'fakes'>, anomaly: Anomaly, serial: SerialRuns): Cause | undefined {
  const { result, symptom } = anomaly
  const check = checkOf(anomaly)
  // Calls that miss data on a lagging replica come in turn, so no write of one overtakes a read of the other.
  if (result.journal === undefined || symptom.kind === 'start-up' || result.trial.kind === 'lag') return undefined
  if (check === 'race') return new RaceExplainer(anomaly, serial, actionsOf(spec, result)).cause()
  return check === 'repeated' || check === 'lost' || check === 'half done'
    ? faultCause(spec, anomaly, serial)
    : undefined
}

/**
 * Equal for two races that one change fixes: the same operation relies on the same stale read, whoever overtakes it.
 * `names` are the operations of the trial's calls. The same statements in two operations may be two places in the code.
 */
export function causeKeyOf(cause: Cause | undefined, names: readonly string[]): string | undefined {
  if (cause?.kind !== 'stale read') return undefined
  const own = cause.steps.filter(({ role }) => role !== 'other write')
  const { call, from } = own[0]!
  return JSON.stringify([call === undefined ? undefined : names[call], from, own.map(({ to, name }) => [to, name])])
}
