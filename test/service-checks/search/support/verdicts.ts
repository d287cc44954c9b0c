/** Judges a recorded trial. */
import type { TrialResult } from '../../../../service-checks/search/data/trial.ts'
import { judge } from '../../../../service-checks/search/judge/judge.ts'
import { SerialRuns } from '../../../../service-checks/search/judge/serial-runs.ts'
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
