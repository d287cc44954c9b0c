import type { Violation } from '../../checks/verdict.ts'
import { hex } from '../../sim/events/run-record.ts'
import { mixText } from '../../sim/random/mix.ts'

/** Masks node names and numbers in a message, so that it is the same for every seed. */
export function withoutNames(message: string): string {
  return message.replace(/\b[a-z]+\d+\b/g, '·').replace(/\d+/g, '·')
}

/** Identifies a failure across seeds, as 8 hex digits. */
export function fingerprintOf(scenario: string, violation: Violation): string {
  const property = violation.property.replace(/\(.*\)/, '')
  return hex(mixText(mixText(mixText(0, scenario), property), violation.place ?? violation.shape))
}

/** Whether a violation has this fingerprint. Older tokens hashed its text instead of the code location that threw. */
export function hasFingerprint(scenario: string, violation: Violation, fingerprint: string | undefined): boolean {
  if (fingerprintOf(scenario, violation) === fingerprint) return true
  return (violation.formerFingerprint ?? fingerprintOf(scenario, { ...violation, place: undefined })) === fingerprint
}
