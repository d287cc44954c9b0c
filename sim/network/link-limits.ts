import type { Millis } from '../machine/machine.ts'

/** Size limits and timeouts of links. The simulator uses them, and real processes have them as defaults. */
export const linkLimits = {
  /** The maximum size of a datagram including its header, which is the UDP limit over IPv4. */
  datagramBytes: 65_507,
  /** The maximum size of a stream message. */
  frameBytes: 16 * 1024 * 1024,
  /** The maximum number of unsent messages on a stream. Exceeding it breaks the connection. */
  outboxMessages: 4_096,
  outboxBytes: 64 * 1024 * 1024,
  /** The number of unknown senders whose addresses are cached for replies. */
  outsiders: 4_096,
  /** The timeout for a new connection to identify itself. */
  handshakeMs: 3_000,
  /** The keep-alive interval of an idle stream. A stream that stays silent for too long is closed. */
  keepAliveMs: 500,
  silenceMs: 2_500,
  /** The initial and maximum reconnection delays. The delay doubles after each failure. */
  backoffMs: [20, 1_000] as readonly [first: Millis, longest: Millis],
} as const

/** The maximum delay that faults add to a segment. A retransmission succeeds by then, before the stream times out. */
export const MAX_STREAM_DELAY_US = 2_000_000
/** The same for a delay that is aimed at one step: six retransmissions, which outlast the usual timeouts of clients. */
export const MAX_AIMED_DELAY_US = 12_600_000
