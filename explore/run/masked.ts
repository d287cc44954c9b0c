import type { Violation } from '../../checks/verdict.ts'
import type { SecretVariables } from '../../sim/process/secret-variables.ts'
import { fingerprintOfShape, withoutNames } from './fingerprint.ts'

/** A violation without the values of secret variables, so that no report, shard or JSON document can contain them. */
export function maskedViolation(scenario: string, violation: Violation, secrets: SecretVariables): Violation {
  if (secrets.isEmpty) return violation
  const { expected, actual, shape, kind } = violation
  const summary = secrets.mask(violation.summary)
  // A shape derived from the summary has had its digits replaced, so secrets must be matched in that form.
  const maskedShape = summary === violation.summary ? shape : secrets.mask(shape, withoutNames)
  return {
    ...violation,
    summary,
    because: violation.because.map((text) => secrets.mask(text)),
    ...(kind !== undefined && { kind: secrets.mask(kind) }),
    ...(expected !== undefined && { expected: secrets.mask(expected) }),
    ...(actual !== undefined && { actual: secrets.mask(actual) }),
    ...(maskedShape !== shape && {
      shape: maskedShape,
      formerFingerprint: fingerprintOfShape(scenario, violation),
    }),
  }
}
