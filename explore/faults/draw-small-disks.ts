import type { Random } from '../../sim/machine/machine.ts'
import { independentStream } from '../../sim/random/random.ts'
import type { PlanSubject, Unnumbered } from './draft.ts'
import { offeredKinds } from './fault-menu.ts'

const CHANCE = 0.25

/**
 * Gives the disks of some runs the capacities in the fault model's `diskBytes`. A capacity is a property of the host and
 * not an outage, so it lasts through the recovery phase. The nodes of a role get the same size, so they fill up together.
 */
export function drawSmallDisks(
  seed: number,
  subject: Pick<PlanSubject, 'nodes' | 'menu' | 'nemesis' | 'calmAtMs'>,
  chance = CHANCE,
): readonly Unnumbered[] {
  const { nodes, menu, nemesis, calmAtMs } = subject
  const isOffered = nemesis?.includes('small-disk') ?? menu.without?.includes('small-disk') !== true
  if (menu.diskBytes === undefined || !isOffered) return []
  const random = independentStream(seed, 'small disks')
  const isOnlyKind = offeredKinds(subject).length === 0
  if (!isOnlyKind && !random.chance(chance)) return []
  return Object.entries(menu.diskBytes).flatMap(([role, size]) => {
    const capacityBytes = pickSize(size, random.named(role))
    const fault = { kind: 'small-disk', atMs: 0, forMs: calmAtMs, capacityBytes, forGood: true } as const
    return nodes.filter((node) => node.role === role).map(({ id }) => ({ ...fault, node: id }))
  })
}

function pickSize(size: number | readonly [min: number, max: number], random: Random): number {
  return typeof size === 'number' ? size : random.integer(...size)
}
