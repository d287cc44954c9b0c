/** Some APIs report a failure with status 200. A body of another kind than the usual one acknowledges nothing. */
import type { CallResult, TrialResult } from '../data/trial.ts'
import { isTree } from '../data/values.ts'
import type { Ruling } from './anomaly.ts'
import { judgeFault } from './fault.ts'
import { guessOutcome } from './guesses.ts'
import type { SerialRuns } from './serial-runs.ts'

/** Judges a fault, and drops its anomaly if the data is right once such a response counts as a failure. */
export function judgeFaultByBody(result: TrialResult, serial: SerialRuns): Ruling {
  const ruling = judgeFault(result, serial)
  // A retry that is told "already done" also gets another body, and that one is an acknowledgement.
  if (result.calls.length !== 1) return ruling
  if (ruling.anomaly === undefined || serial.spec.outcome !== undefined) return ruling
  const call = result.calls[0]!
  if (!hasErrorBody(call, serial)) return ruling

  const lenient = judgeFault({ ...result, calls: [{ ...call, outcome: 'unknown' }] }, serial)
  if (lenient.anomaly !== undefined) return ruling
  const { name } = serial.spec.operations[call.operation]!
  const others = (lenient.guessed ?? []).map((guess) => ({
    ...guess,
    ...(guess.otherwise && { otherwise: { ...guess.otherwise, result } }),
  }))
  return { ...lenient, guessed: [guessOutcome('error body', name, ruling.anomaly), ...others] }
}

function hasErrorBody({ operation, outcome, body }: CallResult, serial: SerialRuns): boolean {
  if (outcome !== 'ok' || serial.spec.operations[operation]!.isRead) return false
  const usual = serial.once(operation).map(({ calls }) => calls[0]!.body)
  return usual.length > 0 && usual.every((usualBody) => differsInKind(body, usualBody))
}

/** A body that only lacks something, as after a swallowed error, tells its client of no failure. */
function differsInKind(body: unknown, usual: unknown): boolean {
  if (!isTree(body) || Array.isArray(body)) return false
  const usualFields = isTree(usual) ? usual : {}
  return Object.entries(body).some(([name, value]) => {
    const usualValue = usualFields[name] ?? undefined
    return usualValue === undefined ? Boolean(value) : usualValue === true && value === false
  })
}
