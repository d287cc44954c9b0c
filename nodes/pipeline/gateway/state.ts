import type { Context, Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { BrokerClient, BrokerClientState, BrokerClientTimer, Delivery } from '../../broker/client/client.ts'
import type { Plan, Step } from '../declaration/plan.ts'
import type { Places } from '../fencing/places.ts'
import type { Keeper } from '../keeping/keeper.ts'
import type { Store } from '../keeping/store.ts'
import type { Rules } from '../rules.ts'
import type { Confirms } from '../worker/confirms.ts'
import type { PipelineOptions } from '../worker/options.ts'
import type { PipelineMessage, SendBatch } from './messages.ts'
import type { Parts } from './parts.ts'
import type { QueueFigures } from '../../broker/messages.ts'
import type { Report } from '../fencing/claims.ts'
import type { ParkedFiles } from '../keeping/parked.ts'

export interface GatewayOptions extends PipelineOptions {
  /** Maximum number of concurrent sessions. Default: 5. */
  readonly mostSessions?: number
  /** A session expires when its client is silent for this long. Default: 1 minute. */
  readonly resumeWithinMs?: Millis
  /** Characters per chunk of the answers. Default: 1 Mi. */
  readonly partLength?: number
  /** With this many bytes of batches that the broker has not confirmed, clients must resend later. Default: 64 MiB. */
  readonly mostWaitingBytes?: number
  /** Uploads pause while about this many bytes wait in the broker. Each of its alarms halves that for a while. Default: 32 MiB. */
  readonly maxBacklogBytes?: number
  /** Interval of the self-checks. Must exceed a round trip to the workers. Default: 5 s. */
  readonly probeMs?: Millis
}

export interface GatewayState {
  readonly broker: BrokerClientState
  readonly store: Store
  /** The results, which are also persisted in the store. */
  readonly keeper: Keeper
  /** The owners of the stateful queues, also persisted in the store. */
  readonly places: Places
  readonly confirms: Confirms<GatewayDue>
  /** Download progress by session. It is not persisted. */
  readonly served: Map<string, Served>
  readonly probes: Probes
  readonly backlog: Backlog
  readonly parked: ParkedFiles
  readonly tally: { refused: number; aborted: number; recovered: number; putOff: number; duplicates: number }
}

/** The messages that wait in the broker, and the batches that wait for them to drain. */
export interface Backlog {
  /** The last measurement, plus all that was published since. */
  bytes: number
  limitBytes: number
  limitChangedAtMs: Millis
  largestMessageBytes: number
  /** During a measurement, the bytes that it may miss. Otherwise null. */
  uncountedBytes: number | null
  readonly held: Map<string, { readonly from: NodeId; readonly message: SendBatch }>
  heldBytes: number
}

/** What the self-checks have found since the gateway started. */
export interface Probes {
  round: number
  queues: readonly QueueFigures[]
  /** The latest report of each worker, by inbox. */
  readonly reports: Map<string, Report>
  /** Summarizes all work done up to the last round, if the pipeline was idle then. */
  idleAt: string | null
  brokerProblem: string | null
  /** True once the marker message was seen in the broker. */
  hasMarker: boolean
  brokerLosses: number
  stalledSessions: number
}

/** A session's client and its download progress. */
export interface Served {
  client: NodeId | null
  heardAtMs: Millis
  /** Null until the results are complete. */
  parts: Parts | null
  /** The part that the client wants next. */
  part: number
  /** Consecutive idle rounds since the upload finished. Undefined until then. */
  idleRounds?: number
}

export type GatewayDue =
  /** The reply to a worker's claim, or the copy of a dead-lettered notice, is confirmed, so it can be acknowledged. */
  | { readonly kind: 'answered'; readonly claim: Delivery }
  | TakenBatch
  /** The session's end is confirmed in all stages' queues. */
  | { readonly kind: 'told'; readonly session: string }

/** The broker has confirmed a client's batch. */
export interface TakenBatch {
  readonly kind: 'taken'
  readonly client: NodeId
  readonly session: string
  readonly source: string
  readonly batch: number
}

export type GatewayTimer = BrokerClientTimer | 'left' | 'parts' | 'probe' | 'backlog'
export type GatewayContext = Context<PipelineMessage, GatewayTimer>

/** Everything that an event handler needs. */
export interface Gateway {
  readonly plan: Plan
  /** The step that collects the answers. */
  readonly step: Step
  readonly options: Required<
    Pick<
      GatewayOptions,
      | 'mostSessions'
      | 'resumeWithinMs'
      | 'partLength'
      | 'rowsInMemory'
      | 'mostWaitingBytes'
      | 'maxBacklogBytes'
      | 'journalBytes'
      | 'maxEndedSessions'
      | 'probeMs'
      | 'selfChecks'
      | 'maxStageBytes'
      | 'guard'
      | 'broker'
      | 'deliveryLimit'
    >
  >
  readonly rules: Rules
  readonly client: BrokerClient
  readonly state: GatewayState
  readonly ctx: GatewayContext
}
