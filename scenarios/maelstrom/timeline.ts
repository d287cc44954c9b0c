import { sample, toMicros, type Unnumbered } from '../../explore/faults/draft.ts'
import type { AdjustablePlan } from '../../explore/scenario/scenario.ts'
import { WORKLOAD_STARTS } from '../../nodes/maelstrom/coordinator.ts'
import { maelstromServices } from '../../nodes/maelstrom/services/index.ts'
import type { Fault } from '../../sim/faults/faults.ts'
import type { Millis, NodeId, Random } from '../../sim/machine/machine.ts'
import { withoutLuck } from '../../sim/network/network-options.ts'
import { independentStream } from '../../sim/random/random.ts'
import type { MaelstromSettings, Workload } from './workloads/workload.ts'

/** Without a time limit, requests and faults take this fraction of the duration. */
export const CALM_AT = 0.5
const QUIET_MS = 10_000
/** Long enough for a request to time out. A run whose clients need more time is extended. */
const SPARE_MS = 6000
/** Maelstrom adds no latency for clients. Some is needed here, or a retry loop would stop virtual time. */
const CLIENT_LATENCY_MS = [0.05, 0.15] as const
/** Constant, because Maelstrom keeps messages in order unless their latency varies. */
const PIPE_LATENCY_MS = 0.25

export function nodeIds({ nodes, firstNode = 0 }: MaelstromSettings): readonly NodeId[] {
  return Array.from({ length: nodes }, (_, index) => `n${firstNode + index}`)
}

export function timeLimitOf({ timeLimitMs, durationMs }: MaelstromSettings): Millis {
  return timeLimitMs ?? durationMs * CALM_AT
}

export interface Timeline {
  /** When the faults and the planned operations end. */
  readonly workloadEndMs: Millis
  /** When clients that are behind schedule stop. */
  readonly stopAtMs: Millis
  readonly quietMs: Millis
}

/** Counts back from the end of the run, because shrinking shortens the workload and keeps the recovery phase. */
export function timelineOf(workload: Workload, settings: MaelstromSettings): Timeline {
  const { durationMs, timeLimitMs, rate } = settings
  if (timeLimitMs === undefined) {
    // A token from an earlier release, whose plan has its own final reads after this time.
    const endMs = Math.max(durationMs * CALM_AT, Math.min(0.9 * durationMs, durationMs - 3000) - 10)
    return { workloadEndMs: endMs, stopAtMs: endMs, quietMs: 0 }
  }
  const workloadEndMs = durationMs - recoveryMs(workload, settings)
  return { workloadEndMs, stopAtMs: workloadEndMs + (rate === undefined ? timeLimitMs : 0), quietMs: quietMs(settings) }
}

function quietMs(settings: MaelstromSettings): Millis {
  return settings.rate === undefined ? Math.max(QUIET_MS, 0.8 * timeLimitOf(settings)) : QUIET_MS
}

function recoveryMs({ last, finalReadMs = 0 }: Workload, settings: MaelstromSettings): Millis {
  if (last !== undefined) return quietMs(settings) + finalReadMs + SPARE_MS
  return Math.max(SPARE_MS, settings.rate === undefined ? timeLimitOf(settings) : 0)
}

/** Gives a generated plan Maelstrom's recovery phase, latencies and partitions. */
export function maelstromPlan(workload: Workload, plan: AdjustablePlan, seed: number): AdjustablePlan {
  const settings: MaelstromSettings = plan.settings
  const timeLimitMs = timeLimitOf(settings)
  const durationMs = Math.ceil(timeLimitMs + recoveryMs(workload, settings))
  const servers = [...nodeIds(settings), ...Object.keys(maelstromServices)]
  const { latencyMs, latencyDistribution } = settings
  const zones = { nodes: [servers], latencyMs: [[serverLatencyMs(settings) ?? plan.network.latencyMs]] }
  let id = Math.max(0, ...plan.faults.map((fault) => fault.id))
  const faults = [...plan.faults, ...partitions(seed, settings).map((fault) => ({ ...fault, id: ++id }) as Fault)]
    .filter(hasEffect)
    .map(afterSetUp)
  if (latencyDistribution === 'exponential' && latencyMs) {
    const delay = { shape: 'exponential', meanMs: latencyMs } as const
    const always = { atMs: 0, forMs: durationMs, forGood: true, probability: 1 } as const
    faults.unshift({ id: ++id, kind: 'delay', from: servers, to: servers, delay, ...always })
  }
  return {
    settings: { ...settings, timeLimitMs, durationMs } as MaelstromSettings,
    network: {
      ...(latencyMs === undefined ? plan.network : withoutLuck(plan.network)),
      latencyMs: CLIENT_LATENCY_MS,
      zones,
    },
    faults,
    calmAtMs: timeLimitMs,
    endMs: durationMs,
  }
}

function serverLatencyMs(settings: MaelstromSettings): readonly [Millis, Millis] | undefined {
  const { latencyMs, latencyDistribution = 'constant' } = settings
  if (latencyMs === undefined) return undefined
  const minMs = PIPE_LATENCY_MS + (latencyDistribution === 'constant' ? latencyMs : 0)
  return [minMs, minMs + (latencyDistribution === 'uniform' ? 2 * latencyMs : 0)]
}

/** Nodes need not survive a faulty network during the set-up. A crash only makes them repeat it. */
function afterSetUp(fault: Fault): Fault {
  if (fault.kind === 'kill' || fault.kind === 'power-loss') return fault
  return { when: { note: WORKLOAD_STARTS, occurrence: 1 }, ...fault }
}

function hasEffect(fault: Fault): boolean {
  if (fault.kind !== 'partition') return true
  const nodes = [...new Set(fault.groups.flat())]
  return nodes.some((node) => new Set(fault.groups.filter((group) => group.includes(node)).flat()).size < nodes.length)
}

/** Jepsen's schedule: start with a partition, then heal and partition in turn after uniformly random waits. */
function partitions(seed: number, settings: MaelstromSettings): readonly Unnumbered[] {
  const { partitionIntervalMs } = settings
  if (partitionIntervalMs === undefined) return []
  const random = independentStream(seed, 'partitions')
  const waitMs = (): Millis => toMicros(1 + 2 * partitionIntervalMs * random.float())
  const all: Unnumbered[] = []
  for (let atMs = 0; atMs < timeLimitOf(settings);) {
    const forMs = waitMs()
    all.push({ kind: 'partition', atMs, forMs, groups: groupsOf(nodeIds(settings), random) })
    atMs = toMicros(atMs + forMs + waitMs())
  }
  return all
}

/** Splits off one node, under a third or half of them, or forms a ring in which each node sees a different majority. */
function groupsOf(nodes: readonly NodeId[], random: Random): readonly (readonly NodeId[])[] {
  const count = nodes.length
  const order = sample(random, nodes, count)
  if (count > 3 && random.chance(0.25)) {
    const reach = Math.ceil((count >> 1) / 2)
    return order.map((_, index) => [...order, ...order].slice(index, index + reach + 1))
  }
  const size = Math.max(1, random.pick([1, Math.floor((count - 1) / 3), count >> 1]))
  return [order.slice(0, size).sort(), order.slice(size).sort()]
}
