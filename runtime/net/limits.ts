import { linkLimits } from '../../sim/network/link-limits.ts'
import type { Millis } from '../../sim/machine/machine.ts'

/** Resource limits for a hosted machine, which remote peers cannot exceed. */
export interface HostLimits {
  /** The maximum datagram size, including the header. Larger datagrams are dropped, logged and counted. */
  readonly datagramBytes: number
  /** The maximum size of a stream message. */
  readonly frameBytes: number
  /** The maximum number of connections from peers and clients. Further connections are closed immediately. */
  readonly connections: number
  /** The maximum number of buffered outgoing messages per stream. Exceeding it closes the connection. */
  readonly outboxMessages: number
  readonly outboxBytes: number
  /** The timeout for a new connection to identify itself. */
  readonly handshakeMs: Millis
  /** The timeout for receiving a whole stream message. It is extended while a large message makes progress. */
  readonly frameMs: Millis
  /** The keep-alive interval of an idle stream. A stream that stays silent for too long is closed. */
  readonly keepAliveMs: Millis
  readonly silenceMs: Millis
  /** The first and longest reconnect delay. It doubles on each attempt, and half of it is random. */
  readonly backoffMs: readonly [first: Millis, longest: Millis]
  /** The number of unknown senders whose addresses are cached for replies. */
  readonly outsiders: number
  /** The maximum number of outputs that wait for a sync. Beyond it, datagrams are dropped and streams are paused. */
  readonly waiting: number
  /** The timeout for a graceful stop, after which the node is killed. */
  readonly stopMs: Millis
}

export const defaultLimits: HostLimits = {
  ...linkLimits,
  connections: 1_024,
  frameMs: 10_000,
  waiting: 65_536,
  stopMs: 5_000,
}
