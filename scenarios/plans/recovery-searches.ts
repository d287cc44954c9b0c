import type { AdjustablePlan, PlannedOperation } from '../../explore/scenario/scenario.ts'
import type { Fault } from '../../sim/faults/faults.ts'
import { independentStream } from '../../sim/random/random.ts'
import type { Random } from '../../sim/machine/machine.ts'
import type { SearchInput } from '../../nodes/distrisearch/client/operations.ts'

/** How long after the faults connections, suspicions and circuit breakers have recovered. */
export const SETTLED_AFTER_MS = 6_000
/** Leaves a client time to give up before the run ends. */
const FINAL_PHASE_MS = 3_000
const EVENTUAL = { action: 'search', isThorough: false } as const
const LEVELS = [
  EVENTUAL,
  { action: 'search', isThorough: true },
  { action: 'search', isThorough: true, isStrong: true },
] as const
const AIMED_SHARE = 0.3

/**
 * Searches at every consistency level, and ends each client's work with a final search at each. Some runs with crashes
 * are aimed at catch-up instead. This adjusts the plan, not the workload, so that saved tokens keep their operations.
 */
export function withRecoverySearches(plan: AdjustablePlan, seed: number): AdjustablePlan {
  const { operations = [], settings, calmAtMs, endMs } = plan
  const random = independentStream(seed, 'recovery searches')
  const isAimed = plan.faults.some(({ kind }) => kind === 'kill') && random.chance(AIMED_SHARE)
  const finalAtMs = endMs - FINAL_PHASE_MS
  const finalCount =
    finalAtMs > calmAtMs + SETTLED_AFTER_MS ? Math.min(LEVELS.length * settings.clients, operations.length >> 2) : 0
  const adjust = (operation: PlannedOperation): PlannedOperation => {
    const { id, client } = operation
    const { action } = operation.input as SearchInput
    if (id >= operations.length - finalCount) {
      const level = LEVELS[(client + Math.floor(id / settings.clients)) % LEVELS.length]!
      return { ...operation, atMs: finalAtMs, input: { ...level, isFinal: true } }
    }
    if (isAimed && action !== 'upload' && action !== 'delete') return { ...operation, input: EVENTUAL }
    return action === 'search' && random.chance(0.5) ? { ...operation, input: random.pick(LEVELS) } : operation
  }
  return { ...plan, operations: operations.map(adjust), faults: isAimed ? briefOutages(plan, random) : plan.faults }
}

/** Each outage is long enough to miss writes, and too short for the others to stop asking the node. */
function briefOutages({ settings, calmAtMs }: AdjustablePlan, random: Random): readonly Fault[] {
  const faults: Fault[] = []
  for (let atMs = 200; atMs + 800 < calmAtMs; atMs += 800) {
    const node = `n${random.integer(1, Math.min(3, settings.nodes))}`
    faults.push({ id: faults.length + 1, kind: 'kill', node, atMs, restartAfterMs: random.integer(400, 750) })
  }
  return faults
}
