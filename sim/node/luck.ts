import type { Millis } from '../machine/machine.ts'
import { draw, mix, mixText, UNIT, within } from '../random/mix.ts'
import type { DiskUse } from './disk.ts'
import type { SimulatedNode } from './node.ts'

const BUGGIFY_SITE_ACTIVE = 0.25
const BUGGIFY_FIRES = 0.05

/** Implements `ctx.buggify`. Each label is enabled in some runs only, and there returns true occasionally. */
export function buggifies(seed: number, node: SimulatedNode, label: string): boolean {
  const site = mixText(seed, label)
  if (draw(site, 0) * UNIT >= BUGGIFY_SITE_ACTIVE) return false
  return draw(mix(mix(site, node.luck), node.buggifyCount++), 1) * UNIT < BUGGIFY_FIRES
}

/** How long the next sync of a node takes, in microseconds. */
export function syncLatencyUs(node: SimulatedNode, rangeMs: readonly [min: Millis, max: Millis]): number {
  const drawn = draw(mix(node.luck, node.syncCount++), 3)
  return within(drawn, Math.round(rangeMs[0] * 1000), Math.round(rangeMs[1] * 1000)) + node.slowSyncByUs
}

/** Whether the sync with this number fails. */
export function syncFails(node: SimulatedNode, count: number): boolean {
  return isExposedToError(node) && draw(mix(node.luck, count), 5) * UNIT < node.diskErrorRate
}

/** Whether the next operation on a node's disk fails. Saved tokens depend on the numbers of those that are not lookups. */
export function diskUseFails(node: SimulatedNode, use: DiskUse): boolean {
  const [count, stream] = use === 'look up' ? [node.lookupCount++, 14] : [node.diskCount++, 13]
  return isExposedToError(node) && draw(mix(node.luck, count), stream) * UNIT < node.diskErrorRate
}

/** Counts an operation towards `onlyCall`. */
function isExposedToError({ diskErrorRate, diskErrorAim }: SimulatedNode): boolean {
  if (diskErrorRate === 0) return false
  return diskErrorAim === undefined || diskErrorAim.earlierCalls-- === 0
}
