import type { Millis } from '../../../sim/machine/machine.ts'
import type { ServiceRecord } from '../messages/requests.ts'

/** Each mean is the observed time divided by the number of failures, or null if there were none. */
export interface Reliability {
  /** The fraction of time for which the node was up. */
  readonly availability: number
  readonly meanTimeToFailureMs: Millis | null
  readonly meanTimeToRepairMs: Millis | null
  readonly meanTimeBetweenFailuresMs: Millis | null
}

export function reliabilityOf({ upMs, downMs, failures }: ServiceRecord): Reliability {
  const allMs = upMs + downMs
  const mean = (lengthMs: Millis): Millis | null => (failures === 0 ? null : lengthMs / failures)
  return {
    availability: allMs === 0 ? 1 : upMs / allMs,
    meanTimeToFailureMs: mean(upMs),
    meanTimeToRepairMs: mean(downMs),
    meanTimeBetweenFailuresMs: mean(allMs),
  }
}
