/**
 * Recognises expired leases. A lease in a table stays there after it has expired. It is no half-done write if the next
 * call takes it over.
 */
import { isTimeCell } from '../../../sim/encoding/time-cells.ts'
import { pathOf } from '../data/paths.ts'
import type { TrialResult } from '../data/trial.ts'
import type { Match } from './expiry.ts'
import { holdsTime, isGeneratedCell } from './rows.ts'
import type { SerialRuns } from './serial-runs.ts'

/** Detects a trial that differs from a serial run only in a lease, which has not kept the later call from its work. */
export function isExpiredLease(result: TrialResult, match: Match, serial: SerialRuns): boolean {
  const { later } = result
  if (later?.call === undefined) return false
  const label = later.call.operation

  // A complete call releases its lease, so that is no part of its effect.
  const effect = new Set(serial.effectOf(label).map(pathOf))
  const lease = match.differences.filter((difference) => !effect.has(pathOf(difference)))
  if (!lease.some(({ now }) => holdsTime(now))) return false
  // Taking a lease may also refresh a column such as `updated_at`.
  if (!match.differences.every((difference) => lease.includes(difference) || isTimeCell(difference.now))) return false

  const next = serial.of(...match.serial.trial.operations, label)
  const alike = next.filter(({ calls }) => calls.at(-1)!.text === later.call!.text)
  if (serial.explains(result, alike, later.changes)) return true
  // A call that finds the work done need not touch the lease, which may then hold only a time and its owner.
  const isWorkDone = match.serial.calls.length > 0 && later.call.outcome === 'refused' && alike.length > 0
  return isWorkDone && lease.every(({ now }) => isGeneratedCell(now))
}
