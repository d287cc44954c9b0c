/** Under a fault, an acknowledged operation happens once, a refused one not at all, and any other does either. */
import type { Difference } from '../../results/operation-results.ts'
import type { TrialResult } from '../data/trial.ts'
import type { Anomaly, Ruling } from './anomaly.ts'
import { numberIn } from './comparer.ts'
import type { Match } from './expiry.ts'
import { isExpiredLease } from './leases.ts'
import { judgeMockCalls } from './mocks.ts'
import type { SerialRuns } from './serial-runs.ts'
import { listTolerated, passWithGuesses } from './tolerated.ts'

export function judgeFault(result: TrialResult, serial: SerialRuns): Ruling {
  const { calls, changes, trial } = result
  const label = trial.operations[0]!
  const { isRead } = serial.spec.operations[label]!
  const [once, never] = [serial.once(label), serial.of()]
  const isAcknowledged = calls.some(({ outcome }) => outcome === 'ok')
  // A refusal that follows an unknown outcome may be the answer to a duplicate.
  const isRefused = calls.every(({ outcome }) => outcome === 'refused')
  const allowed = isRead || (!isAcknowledged && !isRefused) ? [...once, ...never] : isAcknowledged ? once : never
  const matches = serial.matches(result, allowed)
  const equal = matches.filter(({ differences }) => differences.length === 0)
  if (equal.length > 0) return judgeBesideData(result, equal, serial)
  const withLease = matches.filter((match) => isExpiredLease(result, match, serial))
  if (withLease.length > 0) {
    const withoutLease = withLease.map((match) => ({
      ...match,
      differences: [],
      excused: [...match.excused, ...match.differences],
    }))
    return passWithGuesses(result, withoutLease, serial)
  }

  const nearest = matches[0]!
  const remains = serial.comparer.differences(changes, serial.untouched)
  const { serial: run, differences } = serial.matches(result, once)[0]!
  if (differences.length === 0) {
    const symptom = { kind: 'refused but done' } as const
    return { anomaly: { symptom, result, serial: nearest.serial, differences: nearest.differences, remains } }
  }

  const isRepeated =
    differences.some((difference) => difference.isDuplicate === true || isOvershoot(difference)) ||
    serial.explains(result, serial.of(label, label))
  const kind = isRepeated ? 'repeated' : isAcknowledged ? 'lost' : 'half done'
  const anomaly = { symptom: { kind }, result, serial: run, differences, retry: retryOf(result, serial) } as const
  return { anomaly: kind === 'half done' ? { ...anomaly, remains } : anomaly }
}

/**
 * Judges the keys that expire and the calls to mocks, for a trial whose other data matches the serial runs in `equal`.
 */
function judgeBesideData(result: TrialResult, equal: readonly Match[], serial: SerialRuns): Ruling {
  const wrong = serial.expiry.findWrongKeys(result, equal)
  if (wrong === undefined) {
    const guessed = listTolerated(result, equal, serial)
    return { anomaly: judgeMockCalls(result, equal, serial), excused: equal[0]!.excused, guessed }
  }
  const kind = wrong.differences.some(isOvershoot) ? 'repeated' : 'lost'
  return { anomaly: { symptom: { kind }, result, serial: wrong.serial, differences: wrong.differences } }
}

/** A job that `setup` has left pending must end as it does without the fault. */
export function judgePendingJob(result: TrialResult, serial: SerialRuns): Ruling {
  const matches = serial.matches(result, serial.of())
  const equal = matches.filter((match) => match.differences.length === 0)
  const { serial: run, differences, excused } = matches[0]!
  if (equal.length > 0) return { excused, guessed: listTolerated(result, equal, serial) }
  const isRepeated = differences.some((difference) => difference.isDuplicate === true || isOvershoot(difference))
  return { anomaly: { symptom: { kind: isRepeated ? 'repeated' : 'lost' }, result, serial: run, differences } }
}

function retryOf(result: TrialResult, serial: SerialRuns): Anomaly['retry'] {
  const { later, calls, trial } = result
  if (later?.call === undefined) return undefined
  const repairs = serial.explains(result, serial.once(trial.operations[0]!), later.changes)
  const isUndeclared = repairs && calls.length === 1 && calls[0]!.outcome !== 'ok'
  return { response: later.call.text, repairs, isUndeclared }
}

/** Whether a number has changed by a multiple of the change that one call makes. */
export function isOvershoot({ before, now, serial }: Difference): boolean {
  const times = (numberIn(now) - numberIn(before)) / (numberIn(serial) - numberIn(before))
  return Number.isInteger(times) && times > 1
}
