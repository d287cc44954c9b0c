import type { Unanswered } from '../machine/kernel.ts'
import type { NodeId } from '../machine/machine.ts'
import type { Endpoint } from '../network/endpoint.ts'
import type { Flow, Segment } from './connection.ts'

/** Steers a scripted run: it watches the traffic, injects faults as the run unfolds, and decides when the run ends. */
export interface Director {
  readonly isOver: boolean
  /** For a director that follows a list of steps: how many it could not take. */
  readonly missedSteps?: number
  /** Host names that stand for several nodes. */
  readonly aliases: readonly NodeId[]
  /** The node that a new connection to a host name reaches. */
  route(from: Endpoint, host: NodeId, port: number): NodeId
  /** The port at which all connections to a node arrive, if it answers on every port. */
  onlyPortOf?(node: Endpoint): number | undefined
  /** Called within the handler that finds nothing to answer a call. */
  unanswered?(call: Unanswered): void
  /** The bits to flip in a program's random numbers. It changes what programs draw, but not the schedule. */
  readonly randomMaskOf?: ((node: Endpoint) => number) | undefined
  /** Replaces what a process writes to a connection. Returns undefined to keep the bytes back for a later write. */
  readonly rewrite?: ((flow: Flow, bytes: Uint8Array) => Uint8Array | undefined) | undefined
  /** Takes the secrets out of a name that a replay token may store. */
  maskName?(name: string): string
  sent(flow: Flow, segment: Segment): void
  /** Called before a flow's next segment is delivered. Returns false if a fault has delayed or removed the segment. */
  admits(flow: Flow): boolean
  received(flow: Flow, bytes: Uint8Array): void
  /** Called within the handler that writes to the disk, before the write joins its output. */
  wrote(node: Endpoint, path: string): void
  /** Called within the handler, after the last write of a transaction in an embedded database. */
  committed?(node: Endpoint, path: string): void
  /** Returns true if a process that has thrown should be restarted, instead of failing the run. */
  restartsAfter?(node: Endpoint, error: unknown): boolean
  /** Called once, when the run has ended. */
  report?(): { readonly facts: Readonly<Record<string, number>>; readonly lesson: unknown }
  /** Called after every event, outside all handlers. `cause` is the event that has scheduled it. */
  stepped(cause: number): void
}
