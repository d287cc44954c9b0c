import type { AdjustablePlan, PlannedOperation } from '../../explore/scenario/scenario.ts'
import type { Fault } from '../../sim/faults/faults.ts'
import type { Random } from '../../sim/machine/machine.ts'
import { COMMON_WORD, type SearchInput } from '../../nodes/distrisearch/client/operations.ts'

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
const FINAL_SEARCHES: readonly SearchInput[] = [
  ...LEVELS.map((level) => ({ ...level, isFinal: true, recordsScores: true })),
  { ...EVENTUAL, recordsScores: true, readableOwner: 'c1' },
]
const WORDS = [COMMON_WORD, 'storm', 'wave', 'cliff', 'burrow']

/** Searches at every consistency level, among files that score differently. Each client ends with a final search at each. */
export function withVariedSearches(plan: AdjustablePlan, random: Random): AdjustablePlan {
  const { operations = [], settings, calmAtMs, endMs } = plan
  const finalAtMs = endMs - FINAL_PHASE_MS
  const maxFinalCount = finalAtMs > calmAtMs + SETTLED_AFTER_MS ? operations.length >> 2 : 0
  const finalCount = Math.min(FINAL_SEARCHES.length * settings.clients, maxFinalCount)
  const adjust = (operation: PlannedOperation): PlannedOperation => {
    const { id, client } = operation
    const input = operation.input as SearchInput
    if (id >= operations.length - finalCount) {
      const turn = client + Math.floor(id / settings.clients)
      return { ...operation, atMs: finalAtMs, input: FINAL_SEARCHES[turn % FINAL_SEARCHES.length]! }
    }
    if (input.action === 'upload') return { ...operation, input: { ...input, prose: drawProse(random) } }
    return input.action === 'search' && random.chance(0.5) ? { ...operation, input: random.pick(LEVELS) } : operation
  }
  return { ...plan, operations: operations.map(adjust) }
}

/** Varies the length of the files, and the frequency of the word that is searched for. */
function drawProse(random: Random): string {
  return Array.from({ length: random.integer(1, 2 * WORDS.length) }, () => random.pick(WORDS)).join(' ')
}

/**
 * Aims at catching up: replaces the faults with brief outages, and all that clients read with searches that trust one
 * replica. Each outage is long enough to miss writes, and too short for the others to stop asking the node.
 */
export function withBriefOutages(plan: AdjustablePlan, random: Random): AdjustablePlan {
  const { operations = [], settings, calmAtMs } = plan
  // A kind that the plan lacks may have been excluded with --nemesis.
  if (!plan.faults.some(({ kind }) => kind === 'kill')) return plan
  const faults: Fault[] = []
  for (let atMs = 200; atMs + 800 < calmAtMs; atMs += 800) {
    const node = `n${random.integer(1, Math.min(3, settings.nodes))}`
    faults.push({ id: faults.length + 1, kind: 'kill', node, atMs, restartAfterMs: random.integer(400, 750) })
  }
  const adjust = (operation: PlannedOperation): PlannedOperation => {
    const input = operation.input as SearchInput
    const isKept = 'isNumbered' in input || 'recordsScores' in input
    return isKept ? operation : { ...operation, input: EVENTUAL }
  }
  return { ...plan, faults, operations: operations.map(adjust) }
}
