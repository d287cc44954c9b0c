import type { AdjustablePlan, PlannedOperation, ScenarioInput } from '../../explore/scenario/scenario.ts'
import type { Fault } from '../../sim/faults/faults.ts'
import { independentStream } from '../../sim/random/random.ts'
import type { Random } from '../../sim/machine/machine.ts'
import { foundingMembers } from '../../nodes/dht/membership/founding.ts'
import { positionOf } from '../../nodes/dht/state/items.ts'
import { ownersAt, ringOf } from '../../nodes/ring/ring.ts'

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6']
const AIMED_SHARE = 0.15
const RACE_MS = 3_000
/** The final reads come this long after the faults, when every connection and suspicion has recovered. */
export const FINAL_READS_AFTER_MS = 4_000

/** The race needs sloppy quorums, reads that can get lost, and timeouts that outlast a handover. */
const CHOICES = {
  tokens: 2,
  ring: 0,
  quorums: { replicas: 3, writeQuorum: 2, readQuorum: 2, ownWrites: 1 },
  'first members': NODES.length,
  'transport of contents': 'datagram',
  'retry after': 120,
  'request timeout': 2_400,
  'server timeout': 2_400,
}

/** The run's `choose`, with the choices that a race needs if the operations contain one. */
export function choicesFor({ operations, choose }: ScenarioInput): ScenarioInput['choose'] {
  if (!operations.some(({ input }) => 'via' in (input as object))) return choose
  return (name, options) => ((CHOICES as Readonly<Record<string, unknown>>)[name] as never) ?? choose(name, options)
}

/**
 * Replaces some plans that have partitions with races between a read and a handover, which random faults almost never
 * produce, and ends them with a read of each key through each node. It needs the scenario's default size.
 */
export function withHandoverRaces(plan: AdjustablePlan, seed: number): AdjustablePlan {
  const random = independentStream(seed, 'handover races')
  if (!plan.faults.some(({ kind }) => kind === 'partition') || !random.chance(AIMED_SHARE)) return plan
  const races = [0, 1].map((index) => race(`key ${index}.${random.integer(0, 999)}`, 500 + index * RACE_MS, random))
  const finalReads = races.flatMap(({ key }, client) =>
    NODES.map((via) => ({
      client,
      atMs: plan.calmAtMs + FINAL_READS_AFTER_MS,
      input: { action: 'get', key, via, isFinal: true },
    })),
  )
  // The third client keeps its reads and writes, as background load.
  const load = plan.operations!.filter(({ client, input }) => client === 2 && 'key' in (input as object))
  return {
    ...plan,
    network: { latencyMs: plan.network.latencyMs, loss: 0, duplication: plan.network.duplication },
    operations: [...races.flatMap(({ operations }) => operations), ...finalReads, ...load]
      .sort((one, other) => one.client - other.client)
      .map((operation, id) => ({ ...operation, id })),
    faults: races.flatMap(({ faults }) => faults).map((fault, index) => ({ ...fault, id: index + 1 })),
  }
}

interface Race {
  readonly key: string
  readonly operations: readonly Omit<PlannedOperation, 'id'>[]
  readonly faults: readonly Fault[]
}

/**
 * A write reaches one primary and the fallbacks. A read then hears from the other two primaries, and reaches the
 * fallbacks only after they have had time to hand their copies over.
 */
function race(key: string, atMs: number, random: Random): Race {
  const members = foundingMembers(NODES, CHOICES.tokens, CHOICES.ring)
  const owners = ownersAt(ringOf(members), positionOf(key), 5).map(
    (owner) => members.find(({ id }) => id === owner)!.uri,
  )
  const [reader, writer, third, ...fallbacks] = owners as [string, string, string, ...string[]]
  const readAfterMs = 1_000
  return {
    key,
    operations: [
      { client: 0, atMs: atMs + 10, input: { action: 'put', key, value: `${atMs}`, isBlind: false, via: writer } },
      { client: 0, atMs: atMs + readAfterMs, input: { action: 'get', key, via: reader } },
    ],
    faults: [
      { id: 0, kind: 'partition', groups: [[reader, third], [writer]], atMs, forMs: RACE_MS },
      {
        id: 0,
        kind: 'partition',
        groups: [[reader, third], fallbacks],
        atMs,
        forMs: readAfterMs + random.integer(380, 1_100),
      },
    ],
  }
}
