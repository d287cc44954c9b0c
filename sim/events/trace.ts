import type { NodeId, PlainData } from '../machine/machine.ts'
import type { IoRecord } from './io.ts'
import type { PendingAwait } from '../machine/kernel.ts'

/**
 * The kind of a trace event. Traces are kept only on request, but their rolling hash is always computed. Event numbers
 * are the same either way.
 */

export type TraceKind =
  /** A node started, crashed or exited gracefully. */
  | 'start'
  | 'crash'
  | 'exit'
  /** A message was delivered, dropped or duplicated. */
  | 'deliver'
  | 'drop'
  | 'duplicate'
  | 'timer'
  /** A node saw a stream connection open or close. */
  | 'peer-up'
  | 'peer-down'
  /** Writes of a node became durable, or the sync failed. */
  | 'synced'
  | 'sync-failed'
  /** A fault began or ended, or the recovery phase began. */
  | 'fault'
  | 'heal'
  | 'calm'
  /** A client operation began or ended. */
  | 'invoke'
  | 'return'

export const TRACE_KINDS: readonly TraceKind[] = [
  'start',
  'crash',
  'exit',
  'deliver',
  'drop',
  'duplicate',
  'timer',
  'peer-up',
  'peer-down',
  'synced',
  'sync-failed',
  'fault',
  'heal',
  'calm',
  'invoke',
  'return',
]

/** The index of each kind in `TRACE_KINDS`. These values are part of the trace hash. */
export const Kind = {
  start: 0,
  crash: 1,
  exit: 2,
  deliver: 3,
  drop: 4,
  duplicate: 5,
  timer: 6,
  peerUp: 7,
  peerDown: 8,
  synced: 9,
  syncFailed: 10,
  fault: 11,
  heal: 12,
  calm: 13,
  invoke: 14,
  return: 15,
} as const

export interface TraceNote {
  readonly event: string
  readonly detail?: PlainData
}

/** A tab was `closed` or `reloaded`, or a process `exited` by itself during a deploy. */
export type OrderlyEnding = 'closed' | 'reloaded' | 'navigated' | 'exited'

/** The detail of the `step` note that a test writes when `withFaults` returns. */
export const END_OF_FAULT_WINDOW = 'end of withFaults'

export interface TraceEvent {
  /** Counted from 1. */
  readonly number: number
  /** Virtual time in whole microseconds. */
  readonly atUs: number
  readonly kind: TraceKind
  /** The node, or the receiver of a message. Undefined for faults that affect several nodes. */
  readonly node?: NodeId | undefined
  /** The sender of a message; the peer of a connection. */
  readonly peer?: NodeId | undefined
  /** The message type, timer key or fault kind, depending on the event. */
  readonly label: string
  /** The number of the event that sent the message, set the timer or started the sync. 0 if there is none. */
  readonly cause: number
  /** The message, timer or fault, or the operation's input or output. */
  readonly body?: unknown
  /** The reason for a drop or a crash, or the outcome of an operation. */
  readonly reason?: string | undefined
  /** For a `crash` event: how the process ended, if it was neither killed nor failed. */
  readonly ending?: OrderlyEnding | undefined
  /** For `fault`, `heal`, `drop` and `crash` events, the id of the planned fault that caused them. */
  readonly fault?: number | undefined
  /** The number of the operation, for `invoke` and `return`. */
  readonly operation?: number | undefined
  /** The message's sequence number in sending order, for `deliver`, `drop` and `duplicate`. */
  readonly message?: number | undefined
  /** What the node noted while it handled this event. */
  readonly notes: readonly TraceNote[]
  /** True if the node wrote to its disk while it handled this event. */
  readonly wrote?: boolean
  /** The socket and file operations of programs that took effect during this event. */
  readonly io?: readonly IoRecord[]
  /** What happened in the application's terms. Reports show it in place of the label. */
  readonly description?: string | undefined
  /** True if the event helps to explain the run's first violation. */
  readonly isKey?: boolean
}

export interface Trace {
  readonly nodes: readonly NodeId[]
  readonly events: readonly TraceEvent[]
  /** Sentences about the events that led to the run's first violation. */
  readonly observations?: readonly string[]
  /** The Node.js programs at the end of the run. */
  readonly processes?: readonly ProcessAtEnd[] | undefined
  /** The half-open connections at the end of a run with programs. */
  readonly halfOpen?: readonly HalfOpenConnection[] | undefined
  /** The values of their secret variables, each with its name, for reports to mask. */
  readonly secrets?: ReadonlyMap<string, string> | undefined
  /** The same run without its faults, if it was made and passed. */
  readonly baseline?: Trace | undefined
  readonly asyncNodes?: AsyncNodesTrace | undefined
  /** Whether its programs are the `petrel` command. */
  readonly isDeployed?: boolean | undefined
}

/** The file in which an async node keeps `node.storage`. */
export const NODE_STORAGE_PATH = '/app/node.storage'

/** What a run of async nodes adds to its trace. */
export interface AsyncNodesTrace {
  /** Each change of a replica's value, in order. */
  readonly values: readonly ReplicaValue[]
  /** Each action as a call with the values that it drew, by operation id. */
  readonly actions: ReadonlyMap<number, string>
  /** The results of the scenario's `decode`, by the bytes of a payload joined with commas. */
  readonly decoded: ReadonlyMap<string, string>
  /** The features that the nodes have looked for, and that are not simulated. */
  readonly missing?: readonly string[]
  /** The result of `draw.unique()` that the violation is about. */
  readonly subject?: string | undefined
  /** The values that were stored under the name of a credential. A readable trace has none. */
  readonly storedSecrets?: readonly unknown[] | undefined
}

/** Whether a text contains a result of `draw.unique()`. `v1` is neither `v12` nor `v1.2`. */
export function containsUnique(text: string, unique: string): boolean {
  return new RegExp(`${unique.replace('.', '\\.')}(?!\\.?\\d)`).test(text)
}

/** The first crash of a node after one event, and not after another. */
export function findCrash(
  events: readonly TraceEvent[],
  node: string | undefined,
  after: number,
  until = Infinity,
): TraceEvent | undefined {
  return events.find(
    (event) => event.kind === 'crash' && event.node === node && event.number > after && event.number <= until,
  )
}

export interface ReplicaValue {
  readonly node: NodeId
  /** The number of the last event before the value was read. */
  readonly event: number
  /** The result of `read`, as JSON. */
  readonly text: string
}

export interface ProcessAtEnd {
  readonly node: NodeId
  readonly isUp: boolean
  /** Descriptions of how the program's simulated environment differed from a real one. */
  readonly notices: readonly string[]
  readonly awaits: readonly PendingAwait[]
}

/** Why one end of a TCP connection no longer has it. */
export interface ConnectionLoss {
  readonly atUs: number
  readonly cause: 'power loss' | 'process ended' | 'closed' | 'timed out' | 'reset' | 'idle drop'
}

/** A TCP connection that `holder` still has open, and has not been told is lost. */
export interface HalfOpenConnection extends ConnectionLoss {
  readonly holder: NodeId
  readonly peer: NodeId
  /** The server's port. */
  readonly port: number
  readonly isClient: boolean
  readonly hasKeepAlive: boolean
  readonly hasUndeliveredData: boolean
}

/** Whether the event used sockets or files of Node.js, or ran a test body. */
export function isOfProgram({ io, kind, label, node }: TraceEvent): boolean {
  const isDatagram = label === 'udp' && (kind === 'deliver' || kind === 'drop')
  return io !== undefined || isDatagram || (kind === 'timer' && node === 'test' && label === 'script')
}

export function isTcp({ kind, label }: TraceEvent): boolean {
  return (kind === 'deliver' || kind === 'drop') && label.startsWith('tcp ')
}
