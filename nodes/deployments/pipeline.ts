/** The names, the protocol and the options of a deployed pipeline's nodes. */
import type { NodeId } from '../../sim/machine/machine.ts'
import type { Protocol } from '../../sim/machine/protocol.ts'
import { DEFAULTS as BROKER_DEFAULTS } from '../broker/broker.ts'
import { BACKOFF_MS, HEARTBEAT_MS } from '../broker/client/connection.ts'
import type { BrokerOptions } from '../broker/state/handling.ts'
import { healthProtocol } from '../monitor/health/health.ts'
import { GATEWAY_DEFAULTS } from '../pipeline/gateway/gateway.ts'
import { pipelineProtocol } from '../pipeline/gateway/protocol.ts'
import type { GatewayOptions } from '../pipeline/gateway/state.ts'

export const GATEWAY: NodeId = 'gateway'
export const BROKER: NodeId = 'broker'

/** Monitors check the health of the gateway, the workers and the broker. */
export const PIPELINE_NODE_PROTOCOL: Protocol = { ...pipelineProtocol, ...healthProtocol }

/**
 * The broker should stay under 256 MB however many messages it holds. Bodies beyond `memoryBytes` stay on disk and are
 * read back a segment at a time, so segments are small.
 */
export const PIPELINE_BROKER_OPTIONS: BrokerOptions = {
  ...BROKER_DEFAULTS,
  memoryBytes: 64 * 1024 * 1024,
  segmentBytes: 1024 * 1024,
}

/** The options of the gateway and the workers. A process adds its crash guard, and a memory limit that suits its heap. */
export const PIPELINE_OPTIONS: Required<GatewayOptions> = {
  ...GATEWAY_DEFAULTS,
  broker: BROKER,
  // One event sorts these rows or builds one part, and the node answers nothing meanwhile.
  rowsInMemory: 10_000,
  partLength: 256 * 1024,
  heartbeatMs: HEARTBEAT_MS,
  backoffMs: BACKOFF_MS,
}
