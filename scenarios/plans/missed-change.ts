import type { AdjustablePlan } from '../../explore/scenario/scenario.ts'
import type { Fault } from '../../sim/faults/faults.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { independentStream } from '../../sim/random/random.ts'

/** The share of the suitable plans that is replaced. */
const AIMED_SHARE = 0.5
const DOWN_AFTER = [0.02, 0.1] as const
/** The absent server misses enough writes to need a snapshot. */
const RETURNS_AFTER = [0.5, 0.7] as const
const LOST_AFTER = [0.85, 0.95] as const

/**
 * Replaces some plans that have crashes. One of three members is down while a spare server replaces a second, and the
 * third is lost after it has returned. The remaining majority then consists of two servers that have never met, which
 * random faults almost never bring about. Times are fractions of the fault phase.
 */
export function withMissedChange(
  plan: AdjustablePlan,
  seed: number,
  members: readonly NodeId[],
  spare: NodeId,
): AdjustablePlan {
  const random = independentStream(seed, 'missed change')
  const hasCrashes = plan.faults.some(({ kind }) => kind === 'kill')
  if (members.length !== 3 || !hasCrashes || !random.chance(AIMED_SHARE)) return plan
  const first = random.integer(0, 2)
  const [absent, replaced, lost] = [0, 1, 2].map((offset) => members[(first + offset) % 3]!) as [NodeId, NodeId, NodeId]
  const timeIn = ([from, to]: readonly [number, number]): number =>
    Math.round(plan.calmAtMs * (from + (to - from) * random.float()))
  const downAtMs = timeIn(DOWN_AFTER)
  const faults: readonly Fault[] = [
    { id: 1, kind: 'kill', node: absent, atMs: downAtMs, restartAfterMs: timeIn(RETURNS_AFTER) - downAtMs },
    { id: 2, kind: 'kill', node: lost, atMs: timeIn(LOST_AFTER), forGood: true },
  ]
  const changes = [
    { action: 'add server', server: spare },
    { action: 'remove server', server: replaced },
  ]
  // The clients' own changes could leave fewer members than the loss allows.
  const operations = plan
    .operations!.filter(({ input }) => 'key' in (input as object))
    .map((one) => (one.client === 0 && one.atMs > downAtMs ? { ...one, input: changes.shift() ?? one.input } : one))
  return { ...plan, faults, operations }
}
