import { independentStream } from '../../sim/random/random.ts'
import { UNFRAGMENTED_BYTES } from '../../sim/sockets/sizes.ts'
import type { PlanSubject, Unnumbered } from './draft.ts'
import { applyFaultModel, offeredKinds } from './fault-menu.ts'

const CHANCE = 0.125

/**
 * Puts some runs on a network that drops IP fragments. That is a property of the path and not an outage, so it lasts
 * through the recovery phase: a protocol that only sends the same large datagram again never recovers.
 */
export function drawFragmentLoss(seed: number, subject: PlanSubject): readonly Unnumbered[] {
  if (!isOffered(subject)) return []
  const isOnlyKind = offeredKinds(subject).length === 0
  if (!isOnlyKind && !independentStream(seed, 'fragment loss').chance(CHANCE)) return []
  const forMs = subject.calmAtMs
  const fault: Unnumbered = { kind: 'fragment-loss', atMs: 0, forMs, aboveBytes: UNFRAGMENTED_BYTES, forGood: true }
  return applyFaultModel([fault], subject)
}

/** A fault model without `loss` describes a network that loses nothing. */
function isOffered({ nemesis, menu, deploysDatagrams = false }: PlanSubject): boolean {
  if (nemesis !== undefined) return nemesis.includes('fragment-loss')
  const { kinds, without = [] } = menu
  if (without.includes('fragment-loss')) return false
  return kinds?.includes('fragment-loss') ?? (deploysDatagrams && !without.includes('loss'))
}
