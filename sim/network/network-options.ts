import type { Millis } from '../machine/machine.ts'
import type { Zones } from './zones.ts'

/** The behaviour of the network without injected faults. */
export interface NetworkOptions {
  readonly latencyMs: readonly [min: Millis, max: Millis]
  /** Regions with latencies of their own, in place of `latencyMs`. */
  readonly zones?: Zones
  /** The bandwidth of each link in each direction. Default: unlimited. */
  readonly bytesPerSecond?: number
  /** The probability that a datagram is lost. */
  readonly loss: number
  readonly duplication: number
  /**
   * Multiplies each message's latency by a random factor from 0.1 to 10, so that nearly every order of deliveries
   * becomes likely (based on partial order sampling: Yuan, Yang and Gu, CAV 2018).
   */
  readonly anyOrder?: boolean
  /**
   * Until the recovery phase, each message takes the least latency and arrives after those that were sent before it. A
   * model check follows this natural schedule.
   */
  readonly inOrder?: boolean
}

/** Whether the network has random loss, duplication or `anyOrder`. */
export function isNoisy({ loss, duplication, anyOrder }: NetworkOptions): boolean {
  return loss > 0 || duplication > 0 || anyOrder === true
}

/** Turns off random loss, duplication and `anyOrder`, keeping latency and bandwidth. */
export function withoutLuck({ latencyMs, zones, bytesPerSecond, inOrder }: NetworkOptions): NetworkOptions {
  return {
    latencyMs,
    loss: 0,
    duplication: 0,
    ...(zones === undefined ? {} : { zones }),
    ...(bytesPerSecond === undefined ? {} : { bytesPerSecond }),
    ...(inOrder === undefined ? {} : { inOrder }),
  }
}
