import type { Context } from '../../../sim/machine/machine.ts'
import type { BrokerClient, BrokerClientState, BrokerClientTimer, Delivery } from '../../broker/client/client.ts'
import type { BrokerMessage } from '../../broker/messages.ts'
import type { Plan } from '../declaration/plan.ts'
import type { Place } from './place.ts'
import type { Result } from '../keeping/results.ts'
import type { Store } from '../keeping/store.ts'
import type { Rules } from '../rules.ts'
import type { Confirms } from './confirms.ts'
import type { PipelineOptions } from './options.ts'
import type { ParkedFiles } from '../keeping/parked.ts'

export interface WorkerOptions extends PipelineOptions {
  /** Zero-based instance number. The worker skips stages that have fewer instances. */
  readonly instance: number
  /** The stages to run. Default: all. */
  readonly stages?: readonly string[]
}

export interface WorkerState {
  readonly broker: BrokerClientState
  readonly store: Store
  readonly place: Place
  readonly confirms: Confirms<Due>
  /** Results being sent to the next stages, by stage and session. */
  readonly giving: Map<string, Giving>
  readonly parking: Parking
  readonly tally: Tally
}

/** The batches that were moved to the disk during an alarm of the broker, by their numbers. */
export interface Parking extends ParkedFiles {
  /** A failure report for the gateway waits here too, under the gateway's step. */
  readonly waiting: number[]
  /** Those that are being processed. */
  readonly taken: Set<number>
  /** The ids of the parked reports about sessions for which there was no room. */
  readonly failed: Set<string>
}

/** The progress of sending a stage's output. */
export interface Giving {
  /** Undefined before its first batch. */
  result: Result | undefined
  nextBatch: number
  /** Whether all batches and the end marker have been sent. */
  isWhole: boolean
  unconfirmed: number
}

export type Due =
  /** The input batch can be acknowledged. */
  | { readonly kind: 'acknowledge'; readonly step: string; readonly delivery: Delivery }
  /** The input batch was parked meanwhile. */
  | { readonly kind: 'parked' }
  /** An output batch is confirmed. */
  | { readonly kind: 'gave'; readonly stage: string; readonly session: string }
  /** The failure report to the gateway is confirmed. */
  | { readonly kind: 'told'; readonly stage: string; readonly session: string }

/** Counters since startup. */
export interface Tally {
  received: number
  duplicates: number
  late: number
  redelivered: number
  recovered: number
  /** Sessions discarded by a new epoch. */
  forgotten: number
  parked: number
}

export type WorkerTimer = BrokerClientTimer | 'idle' | 'parked'
export type WorkerContext = Context<BrokerMessage, WorkerTimer>

/** Everything that an event handler needs. */
export interface Worker {
  readonly plan: Plan
  /** The stateful queues that it consumes. */
  readonly places: readonly string[]
  /** All queues that it consumes. */
  readonly queues: readonly string[]
  readonly options: Required<
    Pick<
      WorkerOptions,
      | 'prefetch'
      | 'rowsPerBatch'
      | 'rowsInMemory'
      | 'journalBytes'
      | 'maxEndedSessions'
      | 'idleMs'
      | 'instance'
      | 'maxStageBytes'
      | 'selfChecks'
      | 'guard'
    >
  >
  readonly rules: Rules
  readonly client: BrokerClient
  readonly state: WorkerState
  readonly ctx: WorkerContext
}
