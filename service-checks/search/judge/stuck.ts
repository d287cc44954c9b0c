/** Once a trial has ended, the services must work again. */
import type { Difference } from '../../results/operation-results.ts'
import { isTimeCell } from '../../../sim/encoding/time-cells.ts'
import { timeOf } from '../data/instants.ts'
import { pathOf } from '../data/paths.ts'
import { type CallResult, type Changes, HANG_MS, type TrialResult } from '../data/trial.ts'
import { forEachLeaf } from '../data/values.ts'
import type { Anomaly } from './anomaly.ts'
import type { SerialRuns } from './serial-runs.ts'
import { isKept } from './time-updates.ts'

const TOO_MANY_REQUESTS = 429

/** `isDataRight`: no other rule has objected, so that the effect of a further call can be predicted. */
export function judgeRecovery(result: TrialResult, serial: SerialRuns, isDataRight: boolean): Anomaly | undefined {
  const { calls, later, holdsLock, trial, outage } = result
  const stuck = (symptom: Anomaly['symptom']): Anomaly => ({ symptom, result, differences: [] })
  if (outage !== undefined) return stuck({ kind: 'outage', reason: outage })
  const hung = [...calls, later?.call].find((call) => call?.hangs === true)
  if (hung !== undefined)
    return stuck({
      kind: 'hang',
      operation: serial.spec.operations[hung.operation]!.name,
      limitMs: HANG_MS,
      isAfterwards: hung === later?.call,
    })
  if (holdsLock && !serial.all.some((run) => run.holdsLock)) return stuck({ kind: 'open transaction' })
  if (later?.call === undefined || !isDataRight || trial.kind === 'race') return undefined
  return judgeLaterCall(result, later.call, later.changes, serial)
}

function judgeLaterCall(
  result: TrialResult,
  call: CallResult,
  changesAfterCall: Changes,
  serial: SerialRuns,
): Anomaly | undefined {
  const label = call.operation
  const [once, twice] = [serial.once(label), serial.of(label, label)]
  const secondCalls = twice.map(({ calls }) => calls[1]!)
  const isDone = serial.explains(result, once)
  const isUndone = !isDone && serial.explains(result, serial.of())
  const isLeak = result.trial.kind === 'leak'

  if (call.outcome === 'unknown') {
    const secondCallFails = secondCalls.some(({ outcome }) => outcome === 'unknown')
    const isRepeatable = secondCalls.every(({ outcome }) => outcome === 'ok')
    const shouldGetAnswer = isUndone || (isDone && !secondCallFails) || (isLeak && isRepeatable)
    if (shouldGetAnswer) return { symptom: { kind: 'keeps failing', response: call.text }, result, differences: [] }
  }

  // The service had refused to repeat its work. No serial run shows what it should do once a cool-down has ended.
  if (isDone && result.later?.isAfterExpiry === true) return undefined

  // A rate limit counts failed calls too.
  const isLimited =
    call.status === TOO_MANY_REQUESTS &&
    (result.calls.length > 1 || secondCalls.some(({ status }) => status === TOO_MANY_REQUESTS))
  // Background work may have taken away the chance, as when a job to be cancelled has finished.
  const isTooLate = call.outcome === 'refused' && serial.of(label).some(({ calls }) => calls[0]!.outcome === 'refused')
  if (isLimited || isTooLate || (isLeak && !isUndone)) return undefined

  const shouldRepeat = call.outcome === 'ok' && call.hasNewCookies !== true && !serial.explains(result, twice)
  if (!isUndone && !shouldRepeat) return undefined
  const [nearest] = serial.matches(result, isUndone ? once : twice, changesAfterCall)
  if (nearest === undefined || nearest.differences.every((one) => isCopiedTime(one, label, serial))) return undefined
  const symptom = { kind: 'no effect afterwards', response: call.text } as const
  return { symptom, result, serial: nearest.serial, differences: nearest.differences }
}

/** A failed call may refresh a time such as `seen_at`. If each call copies the old one, the next rightly copies that. */
function isCopiedTime({ table, column, now }: Difference, label: string, serial: SerialRuns): boolean {
  const [single] = serial.once(label)
  if (single === undefined || !isTimeCell(now)) return false
  const { tables, period } = single.changes
  const copiesMs: number[] = []
  forEachLeaf(tables[table]?.added ?? [], table, (leaf, path) => {
    if (path === pathOf({ table, column })) copiesMs.push(timeOf(String(leaf), period[0]) ?? Number.NaN)
  })
  return serial.timesRefreshedBy(label).some((update) => copiesMs.some((newMs) => isKept({ ...update, newMs })))
}
