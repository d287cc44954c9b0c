import type { Millis, NodeId, Random } from '../../sim/machine/machine.ts'
import { type PlanSubject, toMicros, type Unnumbered } from '../faults/draft.ts'
import { offeredKinds } from '../faults/fault-menu.ts'
import type { Strategy } from './strategy.ts'
import { swarm } from './swarm.ts'

/** Latency factors that represent node priorities. */
const FACTORS = [1, 1, 2, 4, 8] as const
/** The factor for a node that is demoted to the lowest priority. */
const SLOWEST = 30
/** Candidates for the number of priority changes, which is the targeted bug depth minus one. */
const CHANGES = [1, 2, 3, 5] as const

/**
 * Applies probabilistic concurrency testing (Burckhardt, Kothari, Musuvathi and Nagarakatte, ASPLOS 2010) to message
 * order. A node's priority sets the latency of its incoming messages, and at a few points one node is demoted. Swarm
 * faults are added.
 */
export const priorities: Strategy = {
  about: 'swarm testing with changing node priorities that reorder messages',
  faults: (random, subject) => [...swarm.faults(random, subject), ...slowed(random, subject)],
}

function slowed(random: Random, subject: PlanSubject): readonly Unnumbered[] {
  const { nodes, calmAtMs } = subject
  if (!offeredKinds(subject).includes('slow-link')) return []
  const atMs = [0, ...Array.from({ length: random.pick(CHANGES) }, () => toMicros(random.float() * calmAtMs))]
  atMs.sort((a, b) => a - b)
  const factors = new Map<NodeId, number>(nodes.map(({ id }) => [id, random.pick(FACTORS)]))
  return atMs.flatMap((from, index): Unnumbered[] => {
    if (index > 0) factors.set(random.pick(nodes).id, SLOWEST)
    const until = atMs[index + 1] ?? calmAtMs
    return [...factors].flatMap(([id, factor]) => (factor === 1 ? [] : [slow(id, factor, from, until)]))
  })
}

function slow(id: NodeId, factor: number, atMs: Millis, untilMs: Millis): Unnumbered {
  return { kind: 'slow-link', atMs, forMs: toMicros(untilMs - atMs), factor, to: [id] }
}
