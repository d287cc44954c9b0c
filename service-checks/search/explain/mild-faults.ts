/** Recognises the faults whose damage the client can put right, or that leave none. */
import type { Difference, WarningReason } from '../../results/operation-results.ts'
import { parseRow, readJob } from '../../reports/operations/queued-jobs.ts'
import { pathOf, serviceOf } from '../data/paths.ts'
import type { Anomaly } from '../judge/anomaly.ts'
import { numberIn } from '../judge/comparer.ts'
import type { SerialRuns } from '../judge/serial-runs.ts'
import { REFERENCE_COLUMN } from './contents.ts'

/** Matches the id of the step in which a store answers a COMMIT. Tokens store these ids, so their form is fixed. */
const COMMIT_REPLY = /^\S+<\S+ (?:COMMIT|commitTransaction)\b/i

export function findMildFault(anomaly: Anomaly, serial: SerialRuns): readonly WarningReason[] | undefined {
  const { symptom, result, differences, remains = [], retry } = anomaly
  const { trial, calls, mockSteps = [] } = result
  if (trial.kind !== 'lose') return undefined
  const damage = [...differences, ...remains]
  const isCall = ({ table }: Difference): boolean => serial.spec.fakes.includes(serviceOf(table))
  if (damage.some(isCall) || mockSteps.some(({ effect }) => effect === 'evident')) return undefined
  if (damage.some((difference) => serial.comparer.isStrict(pathOf(difference)))) return undefined

  if (symptom.kind === 'refused but done')
    return COMMIT_REPLY.test(trial.target?.step ?? '') ? [{ kind: 'commit reply' }] : undefined

  const isServerError = calls.every(({ status = 0 }) => status >= 500)
  if (symptom.kind !== 'half done' || !isServerError || retry?.repairs !== true) return undefined
  // Not every client retries, and these matter too much to depend on that.
  return damage.some(isAmountOrJob) ? undefined : [{ kind: 'retry repairs' }]
}

export function isAmountOrJob(difference: Difference): boolean {
  return holdsAmount(difference) || readJob(difference) !== undefined
}

/** Any number but a reference may be an amount. In a whole row, 0 and 1 are taken for flags and defaults. */
function holdsAmount({ column, now, serial }: Difference): boolean {
  if (column !== undefined)
    return !REFERENCE_COLUMN.test(column) && [now, serial].some((json) => Number.isFinite(numberIn(json)))
  return Object.entries(parseRow(now ?? serial ?? '{}')).some(([name, value]) => {
    const number = numberIn(JSON.stringify(value))
    return Number.isFinite(number) && number !== 0 && number !== 1 && !REFERENCE_COLUMN.test(name)
  })
}
