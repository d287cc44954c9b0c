import type { Address, Millis, NodeId, PlainData, Tagged, TimerName } from '../../../sim/machine/machine.ts'
import type { DrawCounts } from './counted-random.ts'

/**
 * Observes all inputs and outputs of a hosted machine for recording. The inputs are enough to replay it, and the
 * outputs show whether the replay matches.
 */
export interface InputTap {
  /** Called when the node starts. `look` stays valid until {@link InputTap.ended}. */
  readonly began: (incarnation: Incarnation, look: Look) => void
  /** Called before each event is handled. A message's `bytes` are valid only during the call. */
  readonly input: (input: Input, now: Millis, wallClock: Millis) => void
  /** Called with each result that a handler receives and that its state and seed do not determine. */
  readonly answered: (answer: Answer) => void
  /** Called for each output of a handler. `encoded` is present for messages. */
  readonly said: (output: Output, encoded?: EncodedMessage) => void
  /** The handler returned, or threw the error. */
  readonly handled: (error: Error | undefined) => void
  /** Called before an effect of the events so far leaves the process. */
  readonly keep: () => void
  /** Called last, when the node stops for any reason. */
  readonly ended: (reason: string) => void
}

/** A message that is encoded on first use and shared with the sender. */
export interface EncodedMessage {
  readonly bytes: Uint8Array
  /** The offset of the encoding in `bytes`. */
  readonly offset: number
}

/** The parameters of one start of a node, apart from its configuration. */
export interface Incarnation {
  readonly self: NodeId
  /** The seed for `ctx.random` and timer ranges. */
  readonly seed: number
  readonly luck: number
  /** The start time in milliseconds since the epoch. It distinguishes starts of the same node. */
  readonly startedAt: Millis
}

export type Input =
  | { readonly kind: 'start' }
  | {
      readonly kind: 'message'
      readonly from: NodeId
      readonly message: Tagged
      /** Undefined for messages from the node itself or an in-process service. */
      readonly bytes: Uint8Array | undefined
      /** For such a message, its encoding before the schema was applied. */
      readonly encoded?: EncodedMessage | undefined
    }
  | { readonly kind: 'timer'; readonly timer: TimerName }
  | { readonly kind: 'peer'; readonly peer: NodeId; readonly status: 'up' | 'down' }
  /** The process was asked to stop. Only a machine with `onStop` gets it. */
  | { readonly kind: 'stop' }
  | RefusedInput
  /** A sync completed, and the output that waited for it is released. No handler runs. */
  | { readonly kind: 'synced' }

/** The node refused a message by its protocol. No handler runs. */
export interface RefusedInput {
  readonly kind: 'refused'
  readonly from: NodeId
  readonly reason: string
  /** This refusal, and those that were left out since the previous one. */
  readonly count: number
}

export type Answer =
  /** An operation of the disk threw. */
  | { readonly question: 'disk'; readonly path: string; readonly code: string }
  /** The result of a read, or undefined if the file does not exist. The bytes are valid only during the call. */
  | { readonly question: 'read'; readonly path: string; readonly answer: Uint8Array | undefined }
  | { readonly question: 'list'; readonly prefix: string; readonly answer: readonly string[] }
  | { readonly question: 'durable length'; readonly answer: number }
  | { readonly question: 'free bytes'; readonly answer: number }
  | { readonly question: 'outbox length'; readonly answer: number }
  | { readonly question: 'begun'; readonly answer: boolean }

export type Output =
  | { readonly kind: 'send'; readonly to: NodeId; readonly message: Tagged }
  | { readonly kind: 'timer'; readonly timer: TimerName; readonly delayMs: Millis }
  | { readonly kind: 'cancel'; readonly timer: TimerName }
  | { readonly kind: 'note'; readonly event: string; readonly detail: PlainData }
  | { readonly kind: 'introduce'; readonly peer: NodeId; readonly address: Address | undefined }
  | { readonly kind: 'exit'; readonly reason: string }
  | { readonly kind: 'write'; readonly path: string; readonly offset: number | undefined; readonly bytes: Uint8Array }
  | { readonly kind: 'truncate'; readonly path: string; readonly length: number }
  | { readonly kind: 'rename'; readonly path: string; readonly to: string }
  | { readonly kind: 'remove'; readonly path: string }
  | { readonly kind: 'sync' }
  | {
      readonly kind: 'history'
      readonly step: 'invoke' | 'ok' | 'fail' | 'info'
      readonly operation: number
      readonly detail: PlainData
    }

/** A view of a node between two events, from which a recording can start. */
export interface Look {
  readonly state: () => unknown
  /** The remaining time of each active timer, and the number of random draws of every timer. */
  readonly timers: () => readonly TimerLook[]
  /** The number of values drawn from each random stream. */
  readonly draws: () => DrawCounts
  /** The current file contents, including unsynced writes. */
  readonly files: () => ReadonlyMap<string, Uint8Array>
  /** The number of outputs that wait for a sync. */
  readonly waiting: () => number
}

export interface TimerLook {
  readonly timer: TimerName
  readonly leftMs: Millis | undefined
  readonly draws: number
}
