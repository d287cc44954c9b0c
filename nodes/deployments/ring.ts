/** What the deployed rings of `dht-kv` and DistriSearch have in common. */
import type { NodeId } from '../../sim/machine/machine.ts'

const MIB = 1024 * 1024

/** All concurrent values of a key travel in one message, so frames can be large. */
export const RING_LIMITS = { frameBytes: 96 * MIB, outboxBytes: 384 * MIB, frameMs: 30_000 } as const

/** Virtual nodes per node, as in the published design. */
export const DEFAULT_TOKENS = 2

/** What one node of a ring is started with. */
export interface RingNodeInput<Parameters> {
  readonly seeds: readonly NodeId[]
  readonly tokens: number
  /** The node's name in the cluster directory. A standalone node has none. */
  readonly name?: string | undefined
  readonly parameters: Parameters
  readonly insistsOn?: 'all' | 'replicas' | 'nothing'
  /** The heap limit of the node's process. A simulated node has none. */
  readonly heapBytes?: number | undefined
}

/** A node starts out knowing only its seeds and voters. Its machine introduces the others, by their names. */
export function ringPeers(self: NodeId, seeds: readonly NodeId[], voters: readonly NodeId[] = []): readonly NodeId[] {
  return [...new Set([...seeds, ...voters])].filter((other) => other !== self)
}

/** The parameters for a replication factor, with majority quorums. */
export function majorityQuorums(replicas: number): {
  readonly REPLICAS: number
  readonly WRITE_QUORUM: number
  readonly READ_QUORUM: number
} {
  const majority = Math.floor(replicas / 2) + 1
  return { REPLICAS: replicas, WRITE_QUORUM: majority, READ_QUORUM: majority }
}
