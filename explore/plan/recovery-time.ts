import type { Fault } from '../../sim/faults/faults.ts'
import type { Millis } from '../../sim/machine/machine.ts'
import { toMicros } from '../faults/draft.ts'
import type { RunPlan } from '../result.ts'

/** The time after which a fault no longer affects the run. */
export function lastEffectMs(fault: Fault): Millis {
  const lengthMs = 'forMs' in fault ? fault.forMs : 0
  const downMs = 'restartAfterMs' in fault ? (fault.restartAfterMs ?? 0) : 0
  const syncMs = fault.kind === 'slow-sync' ? fault.byMs : 0
  const heldMs = fault.kind === 'delay' && fault.aim !== undefined && 'ms' in fault.delay ? fault.delay.ms : 0
  return Math.ceil(fault.atMs + (fault.aim?.delayMs ?? 0) + lengthMs + downMs + syncMs + heldMs)
}

/** Starts the recovery phase at another time. It keeps its length and its operations. */
export function moveRecovery(plan: RunPlan, calmAtMs: Millis): RunPlan {
  const move = (atMs: Millis): Millis => (atMs < plan.calmAtMs ? atMs : toMicros(atMs + calmAtMs - plan.calmAtMs))
  return {
    ...plan,
    calmAtMs,
    endMs: move(plan.endMs),
    settings: { ...plan.settings, durationMs: move(plan.settings.durationMs) },
    operations: plan.operations.map((operation) => ({ ...operation, atMs: move(operation.atMs) })),
  }
}
