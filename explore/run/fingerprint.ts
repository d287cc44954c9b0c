import type { Violation } from '../../checks/verdict.ts'
import { hex } from '../../sim/events/run-record.ts'
import { mixText } from '../../sim/random/mix.ts'

/** A sentence with names of nodes and numbers taken out, so that it is the same from every seed. */
export function withoutNames(sentence: string): string {
  return sentence.replace(/\b[a-z]+\d+\b/g, '·').replace(/\d+/g, '·')
}

/** What tells one failure from another, whatever seed shows it: 8 hex digits. */
export function fingerprintOf(scenario: string, violation: Violation): string {
  const property = violation.property.replace(/\(.*\)/, '')
  return hex(mixText(mixText(mixText(0, scenario), property), violation.place ?? violation.shape))
}

/** Whether this is the recorded failure. Older tokens and corpus entries identify it by its text instead of its place. */
export function hasFingerprint(scenario: string, violation: Violation, fingerprint: string | undefined): boolean {
  if (fingerprintOf(scenario, violation) === fingerprint) return true
  return (violation.formerFingerprint ?? fingerprintOf(scenario, { ...violation, place: undefined })) === fingerprint
}
