import type { Registry } from 'prom-client'
import type { Millis, NodeId, PlainData, Tagged } from '../../sim/machine/machine.ts'
import type { Protocol } from '../../sim/machine/protocol.ts'

/**
 * An in-process peer of a machine, such as an HTTP server or a supervisor. It receives the messages that the machine
 * sends to its name.
 */
export interface PeerService {
  /** Starts the service. `deliver` sends a message to the machine and returns false if the node has stopped. */
  readonly start: (deliver: (message: Tagged) => boolean) => Promise<void>
  /** Called before `start`. */
  readonly attach?: (host: ServiceHost) => void
  /** Messages that this service exchanges with other nodes. They never reach the machine and are not recorded. */
  readonly protocol?: Protocol
  /** Sees each message from another node first. Returning true withholds it from the machine. */
  readonly intercept?: (from: NodeId, message: Tagged) => boolean
  /** Why the node cannot serve clients right now. Makes `/readyz` respond with 503. */
  readonly whyNotReady?: () => string | undefined | Promise<string | undefined>
  readonly receive: (message: Tagged) => void
  /** Called during `deliver` if the protocol refuses the message, which then never reaches the machine. */
  readonly onRefused?: (reason: string) => void
  /** Called whenever the machine calls `ctx.note`. */
  readonly onNote?: (event: string, detail: PlainData) => void
  /** Registers the service's own metrics, if metrics are enabled. */
  readonly addMetrics?: (registry: Registry) => Promise<void>
  /** Why the node cannot do its work right now. Makes `/healthz` respond with 503. */
  readonly problem?: () => string | undefined
  /** Called at a graceful stop, while the machine still runs. Resolves once pending work is done, or after the timeout. */
  readonly drain?: (timeoutMs: Millis) => Promise<void>
  /** Stops the service and resolves once its resources are released. */
  readonly stop: () => Promise<void>
}

export type PeerServices = Readonly<Record<NodeId, PeerService>>

/** The node that a service runs in. */
export interface ServiceHost {
  /** The machine's state, or undefined before it has started. Do not modify it. */
  readonly state: () => unknown
  /** The id of the node's cluster, once it has one. */
  readonly clusterId?: () => string | undefined
  /** Sends a message of the service's protocol to another node. */
  readonly send: (to: NodeId, message: Tagged) => void
  /** Stops the node at once, because it must not run. */
  readonly exit: (reason: string) => void
}

/** The base of a service that exchanges no messages with its machine. */
export const passiveService: PeerService = {
  start: async () => undefined,
  receive: () => undefined,
  stop: async () => undefined,
}
