/** The rules for trials without a second concurrent call or a fault, in which only the timing or the order differs. */
import { pathOf } from '../data/paths.ts'
import type { TrialResult } from '../data/trial.ts'
import type { Ruling } from './anomaly.ts'
import { judgeFault } from './fault.ts'
import { hasSameWinners } from './race.ts'
import type { SerialRuns } from './serial-runs.ts'

/** One call must have the same effect whether its background work comes early or late. */
export function judgeDelay(result: TrialResult, serial: SerialRuns): Ruling {
  const ruling = judgeFault(result, serial)
  // A call that fails has run into a timeout, for which the rules of faults apply.
  if (ruling.anomaly === undefined || result.calls[0]!.outcome !== 'ok') return ruling
  return { anomaly: { ...ruling.anomaly, symptom: { kind: 'depends on schedule' }, retry: undefined } }
}

/**
 * A job must not overwrite what an operation wrote while the job was running. A job need not be atomic, so only the
 * columns that the operation changes are judged.
 */
export function judgeBackground(result: TrialResult, serial: SerialRuns): Ruling {
  const label = result.trial.operations[0]!
  if (result.calls[0]?.outcome !== 'ok') return {}
  const ownColumns = new Set(serial.effectOf(label).flatMap((one) => (one.column === undefined ? [] : pathOf(one))))
  const runs = serial.of(label).filter((run) => hasSameWinners(result, run))
  const matches = serial.matches(result, runs).map((match) => ({
    serial: match.serial,
    differences: match.differences.filter((difference) => ownColumns.has(pathOf(difference))),
  }))
  if (matches.length === 0 || matches.some(({ differences }) => differences.length === 0)) return {}
  return { anomaly: { symptom: { kind: 'overwritten by background' }, result, ...matches[0]! } }
}

/** Operations that are declared with `anyOrder` must end alike in both orders. */
export function judgeOrder(result: TrialResult, serial: SerialRuns): Ruling {
  const [a, b] = result.trial.operations as [string, string]
  if (a === b || ![a, b].every((label) => serial.spec.operations[label]!.isOrderFree)) return {}
  const [nearest] = serial.matches(result, serial.of(b, a))
  if (nearest === undefined || nearest.differences.length === 0) return {}
  const { serial: run, differences } = nearest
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
