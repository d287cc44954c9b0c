/** A lagging replica may make a call seem to come before an earlier one. It must change nothing else. */
import { responsePath } from '../data/paths.ts'
import type { TrialResult } from '../data/trial.ts'
import type { Anomaly, Ruling } from './anomaly.ts'
import { judgeFault } from './fault.ts'
import { judgeRace, TRY_AGAIN } from './race.ts'
import type { SerialRuns } from './serial-runs.ts'

export function judgeLag(result: TrialResult, serial: SerialRuns): Ruling {
  const ruling = result.trial.operations.length === 2 ? judgeRace(result, serial) : judgeAlone(result, serial)
  if (ruling.anomaly === undefined) return ruling
  // The finding belongs to the call that has failed, or else to the later one, which is the one that can miss a write.
  const { operation: label } = result.calls.find(({ outcome }) => outcome === 'unknown') ?? result.calls.at(-1)!
  const symptom = { kind: 'stale read', operation: serial.spec.operations[label]!.name } as const
  return { anomaly: { ...ruling.anomaly, symptom, retry: undefined } }
}

/** Nothing has failed, so one call must have its usual effect and response, unless it asks its client to try again. */
function judgeAlone(result: TrialResult, serial: SerialRuns): Ruling {
  const ruling = judgeFault(result, serial)
  const { outcome, status, operation } = result.calls[0]!
  if (ruling.anomaly !== undefined || status === TRY_AGAIN) return ruling
  const { name } = serial.spec.operations[operation]!
  const runs = serial.once(operation)
  const fail = (differences: Anomaly['differences']): Ruling => ({
    anomaly: { symptom: { kind: 'stale read', operation: name }, result, serial: runs[0], differences },
  })
  if (outcome !== 'ok') return fail([])

  const [own, ...usual] = [result, ...runs].map(({ calls, changes }) =>
    serial.comparer.maskedResponse(name, calls[0]!.body, changes),
  )
  if (usual.some(({ text }) => text === own!.text)) return ruling
  const isUnexplained = [own!, ...usual].some(({ unexplained }) => unexplained.length > 0)
  return fail([{ table: responsePath(name), column: '', now: own!.text, serial: usual[0]!.text, isUnexplained }])
}
