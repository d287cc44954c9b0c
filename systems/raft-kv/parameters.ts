import type { Millis } from '../../sim/machine/machine.ts'

/**
 * How long an idle client session lasts, measured by log timestamps. It is not configurable, because servers with
 * different values would diverge.
 */
export const SESSION_TTL_MS: Millis = 60_000

/** The parsed parameters file, in milliseconds. */
export interface RaftParameters {
  /** How long a client waits for one server. `TIME_TO_RETRY` limits the whole request, across all servers. */
  readonly SERVER_TIMEOUT: Millis
  readonly TIME_TO_RETRY: Millis
  readonly HEARTBEAT_TIMEOUT: Millis
  /** Each election timeout is drawn at random from this range. */
  readonly ELECTION_INTERVAL: readonly [min: Millis, max: Millis]
}
