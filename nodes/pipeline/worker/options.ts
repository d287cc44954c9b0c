import type { Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { BrokerClientOptions } from '../../broker/client/client.ts'

/** Options shared by the gateway and the workers of a pipeline. */
export interface PipelineOptions {
  readonly broker: NodeId
  /** Maximum number of unacknowledged batches per queue. Default: 16. */
  readonly prefetch?: number
  /** Rows per batch in the output of a stateful stage. Default: 1,000. */
  readonly rowsPerBatch?: number
  /** Rows per session that a sorted answer, aggregate or join table holds before it spills to disk. Default: 50,000. */
  readonly rowsInMemory?: number
  /** Estimated memory per session and stage. A session that needs more and cannot spill fails. Default: 256 MiB. */
  readonly maxStageBytes?: number
  /** Size at which the journal is compacted. Default: 64 MiB. */
  readonly journalBytes?: number
  /** How many ended sessions a stage remembers. A batch of an earlier one leaves state for `idleMs`. Default: 10,000. */
  readonly maxEndedSessions?: number
  /**
   * A worker drops a session after this long without a batch or a keep-alive from the gateway. Only `selfChecks` sends
   * keep-alives, so without it, this must exceed the longest session. Default: 1 hour.
   */
  readonly idleMs?: Millis
  /** A batch that is requeued this often fails its session. Must be equal on all nodes. Default: 20. */
  readonly deliveryLimit?: number
  /**
   * Probes the broker and the workers, and restarts sessions after lost data or a changed layout. Turn it off in a test
   * where a restart would hide a lost batch. Must be equal on all nodes. Default: true.
   */
  readonly selfChecks?: boolean
  /** Wraps every call into the pipeline's functions. It fails a session by throwing. */
  readonly guard?: WorkGuard
  readonly heartbeatMs?: Millis
  readonly backoffMs?: readonly [first: Millis, longest: Millis]
}

/** Runs one unit of work of a session. The same work has the same `unit` after a restart. */
export type WorkGuard = <Result>(session: string, unit: string, work: () => Result) => Result

const unguarded: WorkGuard = (_session, _unit, work) => work()

const MIB = 1024 * 1024
const HOUR_MS = 3_600_000

export const PIPELINE_DEFAULTS = {
  prefetch: 16,
  rowsPerBatch: 1_000,
  rowsInMemory: 50_000,
  journalBytes: 64 * MIB,
  maxEndedSessions: 10_000,
  idleMs: HOUR_MS,
  deliveryLimit: 20,
  maxStageBytes: 256 * MIB,
  selfChecks: true,
  guard: unguarded,
} satisfies Partial<PipelineOptions>

export function timingsOf({
  heartbeatMs,
  backoffMs,
}: PipelineOptions): Pick<BrokerClientOptions, 'heartbeatMs' | 'backoffMs'> {
  return { ...(heartbeatMs === undefined ? {} : { heartbeatMs }), ...(backoffMs === undefined ? {} : { backoffMs }) }
}
