import type { AdjustablePlan, Topology } from '../../explore/scenario/scenario.ts'
import { COMMON_WORD } from '../../nodes/distrisearch/client/operations.ts'
import type { Machine, Millis, NodeId, Tagged } from '../../sim/machine/machine.ts'
import { independentStream } from '../../sim/random/random.ts'

/** A node suspects its peers after 1 s, and counts as away 1.5 s later. It checks both twice a second. */
export const SILENCE_MS = 3_500
const ABSENCE_MS = SILENCE_MS + 100
/** The first servers are members from the start. */
const FIRST_MEMBERS = 3
const AIMED_SHARE = 0.25
/** The burst lasts for about as long as anti-entropy needs to repair a replica. */
const BURST_SEARCHES = 30
const BURST_EVERY_MS = 20
/** The limit is above the number of files, so a result shows them all. */
const SEARCH = { type: 'SEARCH', words: COMMON_WORD, limit: 100, isThorough: false } as const

/**
 * Replaces the faults of some runs with one partition that cuts a server off for long enough to miss writes and to notice
 * it. Random partitions are seldom that long.
 */
export function withLongAbsence(plan: AdjustablePlan, seed: number, servers: readonly NodeId[]): AdjustablePlan {
  const random = independentStream(seed, 'long absence')
  // Without partitions in the plan, the user may have excluded them with --nemesis.
  const hasPartitions = plan.faults.some(({ kind }) => kind === 'partition')
  const atMs = plan.calmAtMs - ABSENCE_MS
  if (!hasPartitions || atMs < 0 || !random.chance(AIMED_SHARE)) return plan
  const absent = random.pick(servers.slice(0, FIRST_MEMBERS))
  const groups = [[absent], servers.filter((server) => server !== absent)]
  return { ...plan, faults: [{ id: 1, kind: 'partition', groups, atMs, forMs: ABSENCE_MS }] }
}

/**
 * Adds a node that sends a burst of eventual searches when the faults end. A server that returns is behind for only a
 * moment, in which the clients are still busy with their retries.
 */
export function withSearchBurst(topology: Topology, servers: readonly NodeId[], calmAtMs: Millis): Topology {
  const machine: Machine<{ sent: number }, Tagged, 'search'> = {
    start: (ctx) => {
      ctx.setTimer('search', calmAtMs)
      return { sent: 0 }
    },
    onMessage: () => undefined,
    onTimer: (state, ctx) => {
      ctx.send(ctx.random.pick(servers), { type: 'Request', id: state.sent++, request: SEARCH } as Tagged)
      if (state.sent < BURST_SEARCHES) ctx.setTimer('search', BURST_EVERY_MS)
    },
  }
  return { ...topology, nodes: [...topology.nodes, { id: 'searcher', role: 'client', machine: () => machine }] }
}
