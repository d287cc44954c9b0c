import { EventKind, type EventQueue } from '../events/event-queue.ts'
import { linkLimits } from '../network/link-limits.ts'
import { draw, mix, UNIT } from '../random/mix.ts'
import type { Network } from '../network/network.ts'
import { sidesOf, type Line } from '../network/pipe.ts'
import type { SimulatedLimits } from '../sockets/deployment.ts'
import { reconnectDelayMs } from '../sockets/reconnection.ts'

const HANDSHAKE_US = linkLimits.handshakeMs * 1000

/** The parts of the world that connection attempts use. */
export interface AttemptHost {
  readonly nowUs: number
  readonly queue: EventQueue
  readonly sockets: { readonly areEnforced: boolean; readonly limits: SimulatedLimits }
  isUp(node: number): boolean
  isPaused(node: number): boolean
}

/** Connects pairs of nodes, with backoff. An attempt fails if a node is down, and times out across a blocked link. */
export class Attempts {
  private readonly host: AttemptHost
  private readonly network: Network
  private readonly ended: (line: Line, isConnected: boolean) => void

  constructor(host: AttemptHost, network: Network, ended: (line: Line, isConnected: boolean) => void) {
    this.host = host
    this.network = network
    this.ended = ended
  }

  /** Starts a new attempt, superseding any that is in progress. */
  begin(line: Line): void {
    const { from, to } = sidesOf(line)
    const { failures } = line
    const { nowUs } = this.host
    const randomKey = mix(mix(mix(this.network.seed, from.key ^ to.key), ++line.attempt), failures)
    line.attemptBeganUs = nowUs + (failures === 0 ? 0 : this.backoffUs(failures, draw(randomKey, 2)))
    line.isBlocked = false
    this.probeAt(line, line.attemptBeganUs + 2 * this.network.streamLatencyUs(from, to, randomKey, nowUs, 0))
  }

  private backoffUs(failures: number, drawn: number): number {
    return Math.round(1000 * reconnectDelayMs(this.host.sockets.limits.backoffMs, failures, drawn * UNIT))
  }

  /** Handles a `probe` event: completes the attempt or, if it is blocked, waits until the handshake times out. */
  probe(line: Line, attempt: number): void {
    if (line.attempt !== attempt) return
    const deadlineUs = line.attemptBeganUs + HANDSHAKE_US
    const isBlocked = this.blocks(line)
    if (isBlocked && this.host.nowUs < deadlineUs) {
      if (!line.isBlocked) this.probeAt(line, deadlineUs)
      line.isBlocked = true
    } else this.ended(line, !isBlocked && line.ends.every(({ node }) => this.host.isUp(node.index)))
  }

  /** Resumes a blocked attempt if a change to links or processes has unblocked it. */
  reconsider(line: Line): void {
    if (!line.isBlocked || this.blocks(line)) return
    line.isBlocked = false
    this.probeAt(
      line,
      this.host.nowUs + retransmitDelayUs(this.network.seed, line.attempt, this.host.nowUs - line.attemptBeganUs),
    )
  }

  /** Whether an attempt would get no response, because the link is blocked or a process is paused. */
  private blocks(line: Line): boolean {
    const { from, to } = sidesOf(line)
    if (this.network.isBlocked(from, to) || this.network.isBlocked(to, from)) return true
    return line.ends.some(({ node: { index } }) => this.host.isUp(index) && this.host.isPaused(index))
  }

  private probeAt(line: Line, atUs: number): void {
    const { from, to } = sidesOf(line)
    this.host.queue.pushLinkEvent(atUs, EventKind.probe, to, from, line, line.attempt)
  }
}

/**
 * The delay from the reopening of a link until stalled data is retransmitted. The retransmission interval doubles each
 * time, so the delay is at most the time already waited.
 */
export function retransmitDelayUs(seed: number, key: number, waitedUs: number): number {
  return draw(mix(seed, key), 4) % (Math.max(0, waitedUs) + 1)
}
