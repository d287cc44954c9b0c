import type { Fault } from '../../sim/faults/faults.ts'
import type { Millis } from '../../sim/machine/machine.ts'
import type { RunPlan } from '../result.ts'

/**
 * Maps all times in a plan through `move`, which must be monotonic. The recovery phase moves too but keeps its length,
 * because a shorter one could cause false liveness violations.
 */
export function retimed(plan: RunPlan, move: (atMs: Millis) => Millis): RunPlan {
  const at = (atMs: Millis): Millis => toMicros(Math.max(0, move(atMs)))
  const calmAtMs = at(plan.calmAtMs)
  const earlierMs = plan.calmAtMs - calmAtMs
  const runsWholeCalm = plan.endMs >= plan.settings.durationMs
  return {
    ...plan,
    calmAtMs,
    ...(runsWholeCalm
      ? {
          endMs: toMicros(plan.endMs - earlierMs),
          settings: { ...plan.settings, durationMs: toMicros(plan.settings.durationMs - earlierMs) },
        }
      : { endMs: Math.max(1, at(plan.endMs)) }),
    faults: plan.faults.map((fault) => (isTimed(fault) ? movedFault(fault, at) : fault)),
    operations: plan.operations.map((operation) => ({ ...operation, atMs: at(operation.atMs) })),
  }
}

/** Whether `atMs` determines when the fault starts. It does not for triggers, single messages and choices. */
export function isTimed(fault: Fault): boolean {
  return fault.when === undefined && !('message' in fault) && fault.kind !== 'choice'
}

/** The end time of a fault, which is its start if it has no duration. */
export function endOf(fault: Fault): Millis {
  return 'forMs' in fault ? fault.atMs + fault.forMs : fault.atMs
}

export function toMicros(ms: Millis): Millis {
  return Math.round(ms * 1000) / 1000
}

function movedFault(fault: Fault, at: (atMs: Millis) => Millis): Fault {
  const atMs = at(fault.atMs)
  if (!('forMs' in fault) || fault.forMs === Infinity) return { ...fault, atMs }
  return { ...fault, atMs, forMs: toMicros(Math.max(1, at(endOf(fault)) - atMs)) }
}
