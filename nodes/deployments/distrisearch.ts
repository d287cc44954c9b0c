/** The definition of DistriSearch, from which its processes and its scenarios are built. */
import type { Millis, NodeId } from '../../sim/machine/machine.ts'
import type { Protocol } from '../../sim/machine/protocol.ts'
import { CONTROL_DEFAULTS } from '../distrisearch/control/control-node.ts'
import { GATEWAY_DEFAULTS, type GatewayConfiguration } from '../distrisearch/gateway/gateway.ts'
import { distriSearchProtocol } from '../distrisearch/messages/protocol.ts'
import { SEARCH_DEFAULTS, type SearchNodeConfiguration } from '../distrisearch/node.ts'
import type { RingNodeInput } from './ring.ts'

/** The parsed parameters file, in milliseconds. It must be the same on all nodes of a ring. */
export interface SearchParameters {
  /** The number of nodes that store each file. */
  readonly REPLICAS: number
  readonly WRITE_QUORUM: number
  readonly READ_QUORUM: number
  readonly GOSSIP_INTERVAL: Millis
  readonly SUSPECT_AFTER: Millis
  readonly REQUEST_TIMEOUT: Millis
  /** The minimum time to keep a tombstone. */
  readonly COLLECT_AFTER: Millis
  /** How long a node may be down before the others take over its copies. Null, written `never`, turns that off. */
  readonly REPLACE_AFTER?: Millis | null
  /** The heartbeat interval of the Raft group that holds the registry. */
  readonly HEARTBEAT_TIMEOUT: Millis
  /** Each election timeout is drawn at random from this range. */
  readonly ELECTION_INTERVAL: readonly [min: Millis, max: Millis]
  /** How many days each node keeps its audit log. */
  readonly AUDIT_RETENTION_DAYS?: number
}

export const SEARCH_PARAMETERS = {
  REPLICAS: 3,
  WRITE_QUORUM: 2,
  READ_QUORUM: 2,
  GOSSIP_INTERVAL: 1_000,
  SUSPECT_AFTER: 5_000,
  REQUEST_TIMEOUT: 10_000,
  COLLECT_AFTER: 600_000,
  // Long enough for a reboot or an upgrade, which should not move any data.
  REPLACE_AFTER: 600_000,
  HEARTBEAT_TIMEOUT: 200,
  ELECTION_INTERVAL: [2_000, 4_000],
  // As in the published design.
  AUDIT_RETENTION_DAYS: 90,
} as const satisfies SearchParameters

export const SEARCH_PROTOCOL: Protocol = distriSearchProtocol('stream', 'stream')

/** Values are large, so resending them early would only add load to a busy node. */
const STORE_RETRY_MS = 1_000
const SEARCH_RETRY_MS = 250
/** A repair also scrubs a file, and files change less often than the keys of a dictionary. */
const REPAIR_EVERY_MS = 15_000
const CHORES_EVERY_MS = 1_000

export interface SearchNodeInput extends RingNodeInput<SearchParameters> {
  readonly self: NodeId
  readonly voters?: readonly NodeId[] | undefined
  readonly computer?: string | undefined
  readonly name?: string | undefined
  readonly role?: 'hybrid' | 'worker' | 'gateway' | undefined
}

export function searchNodeOptions(input: SearchNodeInput): SearchNodeConfiguration {
  const { self, seeds, tokens, parameters, insistsOn = 'all', voters = [self], computer, role } = input
  return {
    ...SEARCH_DEFAULTS,
    storage: {
      seeds,
      tokens,
      insistsOn,
      replicas: parameters.REPLICAS,
      writeQuorum: parameters.WRITE_QUORUM,
      readQuorum: parameters.READ_QUORUM,
      gossipEveryMs: parameters.GOSSIP_INTERVAL,
      suspectAfterMs: parameters.SUSPECT_AFTER,
      requestTimeoutMs: parameters.REQUEST_TIMEOUT,
      retryMs: STORE_RETRY_MS,
      repairEveryMs: REPAIR_EVERY_MS,
      choresEveryMs: CHORES_EVERY_MS,
      collectAfterMs: parameters.COLLECT_AFTER,
      heapBytes: input.heapBytes ?? Infinity,
    },
    control: {
      ...CONTROL_DEFAULTS,
      voters,
      heartbeatMs: parameters.HEARTBEAT_TIMEOUT,
      electionTimeoutMs: parameters.ELECTION_INTERVAL,
      serverTimeoutMs: parameters.ELECTION_INTERVAL[0],
    },
    replaceAfterMs: parameters.REPLACE_AFTER ?? Infinity,
    lookAgainMs: SEARCH_RETRY_MS,
    computer,
    name: input.name,
    isWorker: role === 'worker',
  }
}

export function searchGatewayOptions({
  seeds,
  parameters,
}: Pick<SearchNodeInput, 'seeds' | 'parameters'>): GatewayConfiguration {
  return { ...GATEWAY_DEFAULTS, seeds, requestTimeoutMs: 2 * parameters.REQUEST_TIMEOUT }
}
