import type { Millis, NodeId, PlainData, Tagged, TimerName } from '../machine/machine.ts'

/** The saved state from which a node resumes instead of starting. The world takes ownership of it and mutates it. */
export interface NodePast {
  /** The number of times that it has started. */
  readonly incarnation: number
  /** Undefined if the node is down. It then restarts later, unless it exited gracefully. */
  readonly running: RunningPast | undefined
  /** The reason that the node gave, if it exited gracefully. */
  readonly exitReason?: string | undefined
}

/** The state of a process between two events. Its durable files are in the node's `disk`. */
export interface RunningPast {
  /** Set if the machine has been told to stop: the time that it has left to exit. */
  readonly graceMs?: Millis | undefined
  readonly state: unknown
  /** The reading of its monotonic clock. */
  readonly monotonicMs: Millis
  readonly wallClockMs: Millis
  /** `leftMs` is the remaining time, or undefined for an inactive timer. `draws` counts its random delays. */
  readonly timers: readonly { readonly timer: TimerName; readonly leftMs: Millis | undefined; readonly draws: number }[]
  /** The peers that the node considers connected, including connections whose loss it has not seen yet. */
  readonly streams: readonly { readonly peer: NodeId; readonly isBroken: boolean }[]
  /** The last note that gave the node's role. */
  readonly role?: { readonly event: string; readonly detail?: PlainData } | undefined
  /** Undelivered messages and unsynced writes, in program order. */
  readonly said: readonly PastOutput[]
}

export type PastOutput =
  | { readonly kind: 'send'; readonly to: NodeId; readonly message: Tagged }
  | { readonly kind: 'append'; readonly path: string; readonly bytes: Uint8Array }
  | { readonly kind: 'write'; readonly path: string; readonly offset: number; readonly bytes: Uint8Array }
  | { readonly kind: 'truncate'; readonly path: string; readonly length: number }
  | { readonly kind: 'rename'; readonly path: string; readonly to: string }
  | { readonly kind: 'remove'; readonly path: string }
  | { readonly kind: 'sync' }
  | { readonly kind: 'exit'; readonly reason: string }

/** A message that a node received before the simulation started. */
export interface PastMessage {
  readonly from: NodeId
  readonly message: Tagged
}

/** An operation from before the simulation started. */
export interface PastOperation {
  readonly input: PlainData
  /** `ok`: it took effect, with this output. `info`: it may yet take effect, or never. */
  readonly outcome: 'ok' | 'info'
  readonly output?: PlainData
}
