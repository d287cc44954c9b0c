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
  const { place, kind, shape } = violation
  const general = mixText(mixText(mixText(0, scenario), property), place ?? kind ?? shape)
  return hex(place === undefined || kind === undefined ? general : mixText(general, kind))
}

/** Whether a violation has this fingerprint. Older releases left out its kind, or its place too. */
export function hasFingerprint(scenario: string, violation: Violation, fingerprint: string | undefined): boolean {
  if (fingerprintOf(scenario, violation) === fingerprint) return true
  if (violation.kind !== undefined && fingerprintOf(scenario, { ...violation, kind: undefined }) === fingerprint)
    return true
  return (violation.formerFingerprint ?? fingerprintOfShape(scenario, violation)) === fingerprint
}

export function fingerprintOfShape(scenario: string, violation: Violation): string {
  return fingerprintOf(scenario, { ...violation, place: undefined, kind: undefined })
}
