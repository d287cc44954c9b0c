/** Two concurrent operations must end like some serial order, and get responses that it could give. */
import type { Symptom } from '../../results/operation-results.ts'
import { minus, unique } from '../data/lists.ts'
import type { CallResult, TrialResult } from '../data/trial.ts'
import type { OperationOutcome } from '../types.ts'
import { namesIn, type Ruling } from './anomaly.ts'
import { isPlainDeletion } from './deletion.ts'
import type { Match } from './expiry.ts'
import { guessOutcome } from './guesses.ts'
import { judgeIssuedValues } from './issued-values.ts'
import { judgeResponses } from './responses.ts'
import type { SerialRuns } from './serial-runs.ts'
import { listTolerated } from './tolerated.ts'

/** The status with which a service asks its client to retry, as after a serialization failure. */
export const TRY_AGAIN = 503

export function judgeRace(result: TrialResult, serial: SerialRuns): Ruling {
  const [a, b] = result.trial.operations as [string, string]
  const orders = unique([...serial.of(a, b), ...serial.of(b, a)])
  const shorter = unique([...serial.of(a), ...serial.of(b), ...serial.of()])
  const allowed = [...orders, ...shorter].filter((run) => hasSameWinners(result, run))
  const matches = serial.matches(result, allowed)
  const equal = matches.filter(({ differences }) => differences.length === 0)
  const fail = (symptom: Symptom, match: Pick<Match, 'serial' | 'differences'>): Ruling => ({
    anomaly: { symptom, result, serial: match.serial, differences: match.differences },
  })

  if (equal.length === 0) {
    const nearestOrder = serial.matches(result, orders)[0]!
    if (matches.length > 0 || nearestOrder.differences.length > 0)
      return fail({ kind: 'no serial order' }, matches[0] ?? nearestOrder)
    return judgeTwoSuccesses(result, nearestOrder, serial)
  }

  const stale = serial.expiry.findWrongKeys(result, equal)
  if (stale !== undefined) return fail({ kind: 'no serial order' }, stale)

  const failed = result.calls.find((call) => isServerError(call) && !failsSerially(call, orders))
  if (failed !== undefined) {
    const { name } = serial.spec.operations[failed.operation]!
    return fail(
      { kind: 'server error', operation: name, status: failed.status! },
      { serial: orders[0]!, differences: [] },
    )
  }

  const matchingRuns = equal.map((match) => match.serial)
  const ofResponses = judgeResponses(result, matchingRuns, serial)
  return {
    anomaly: ofResponses.anomaly ?? judgeIssuedValues(result, matchingRuns, serial),
    remark: ofResponses.remark,
    excused: equal[0]!.excused,
    guessed: [...(ofResponses.guessed ?? []), ...listTolerated(result, equal, serial)],
  }
}

/** The data is that of the serial order in `match`, but no order lets both calls succeed. */
function judgeTwoSuccesses(result: TrialResult, match: Match, serial: SerialRuns): Ruling {
  const labels = result.trial.operations
  const anomaly = { symptom: { kind: 'both succeed' }, result, serial: match.serial, differences: [] } as const
  // Which of two refusals a client gets seldom matters while the data is right.
  const isRefusal = labels.some((label) => serial.spec.operations[label]!.expectedStatus !== undefined)
  if (!isRefusal && !labels.every((label) => isPlainDeletion(label, serial))) return { anomaly }
  const kind = isRefusal ? 'response differs' : 'double deletion'
  const operations = namesIn(serial.spec, result)
  return {
    remark: { kind, operations },
    excused: match.excused,
    guessed: [guessOutcome(kind, operations[0]!, anomaly), ...listTolerated(result, [match], serial)],
  }
}

/** An operation that was refused or failed may be left out of the order, but an acknowledged one may not. */
export function hasSameWinners(result: TrialResult, run: TrialResult): boolean {
  const withOutcome = ({ calls }: TrialResult, ...outcomes: OperationOutcome[]): string[] =>
    calls.filter(({ outcome }) => outcomes.includes(outcome)).map(({ operation }) => operation)
  const serialWinners = withOutcome(run, 'ok')
  const isMissingOne = minus(withOutcome(result, 'ok'), serialWinners).length > 0
  const includesRefused = minus(serialWinners, withOutcome(result, 'ok', 'unknown')).length > 0
  return !isMissingOne && !includesRefused
}

function isServerError({ status = 0 }: CallResult): boolean {
  return status >= 500 && status !== TRY_AGAIN
}

function failsSerially({ operation }: CallResult, orders: readonly TrialResult[]): boolean {
  return orders.some(({ calls }) => calls.some((call) => call.operation === operation && isServerError(call)))
}
