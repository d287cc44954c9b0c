/** Judges a recorded trial. */
import type { TrialResult } from '../../../../services/operations/data/trial.ts'
import { judge } from '../../../../services/operations/judge/judge.ts'
import { SerialRuns } from '../../../../services/operations/judge/serial-runs.ts'
import { masksWith, serial, specWith } from './records.ts'

/** Adds an idle run that changes nothing, unless `references` have one. */
export function judged(result: TrialResult, references: TrialResult[], spec = specWith(), masks = masksWith()) {
  const idle = references.some(({ calls }) => calls.length === 0) ? [] : [serial([])]
  return judge(result, new SerialRuns(spec, masks, [...idle, ...references]))
}

/** The symptoms, or `pass` with any remark. */
export function verdict(...args: Parameters<typeof judged>): string {
  const { anomalies, remark } = judged(...args)
  return anomalies.map(({ symptom }) => symptom.kind).join(', ') || (remark ? `pass (${remark.kind})` : 'pass')
}
