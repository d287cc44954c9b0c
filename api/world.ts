/** What a test sees of the simulator. Its other members are internal, and change with every release. */
import type { History } from '../checks/history.ts'
import type { Packet, RuleVerdict } from '../sim/delivery/rules.ts'
import type { Trace } from '../sim/events/trace.ts'
import type { FaultNow } from '../sim/faults/faults.ts'
import type { Millis, NodeId, Tagged } from '../sim/machine/machine.ts'
import type { Finding, GivenWorldOptions } from '../sim/world-options.ts'
import { World as Simulator } from '../sim/world.ts'

export type WorldOptions = Pick<
  GivenWorldOptions,
  | 'seed'
  | 'protocol'
  | 'nodes'
  | 'network'
  | 'syncMs'
  | 'faults'
  | 'scheduling'
  | 'calmAtMs'
  | 'superviseMs'
  | 'trace'
  | 'verify'
  | 'wire'
  | 'socketRules'
  | 'deployment'
>

/**
 * The simulator: nodes, a virtual clock, links, disks and faults. It is synchronous and deterministic, so the same
 * options give the same events.
 */
export interface World {
  /** The virtual time. */
  readonly nowMs: Millis
  /** The errors that the simulator has detected, such as exceptions in handlers and refused messages. */
  readonly findings: readonly Finding[]
  /** The events so far. Undefined unless the `trace` option is set. */
  readonly trace: Trace | undefined
  /** The operations that clients have recorded so far. */
  readonly history: { readonly operations: History }
  /** Runs until the given virtual time, or until `until` returns true. */
  run(untilMs: Millis, until?: () => boolean): void
  /** Runs the next event, if there is one. */
  step(): void
  /** Runs through the event with this number. Returns false if there is no such event before `untilMs`. */
  runToEvent(number: number, untilMs?: Millis): boolean
  /** Returns a node's current state, or undefined while it is down. Do not modify it. Throws if there is no such node. */
  state<State>(id: NodeId): State | undefined
  /** Injects a fault immediately. A temporary fault ends after its `forMs`. */
  inject(fault: FaultNow): void
  /** Ends all temporary faults and restarts the nodes that are down. */
  heal(): void
  /** Adds a rule for every message between two nodes. The first rule that does not return `pass` decides. */
  rule<Message extends Tagged = Tagged>(decide: (packet: Packet<Message>) => RuleVerdict): void
  /** Releases all messages that rules are holding, or those that match. */
  release<Message extends Tagged = Tagged>(choose?: (packet: Packet<Message>) => boolean): void
}

export const World: new (options: WorldOptions) => World = Simulator
