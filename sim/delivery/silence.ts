import type { AttemptHost } from './attempts.ts'
import { EventKind } from '../events/event-queue.ts'
import { linkLimits } from '../network/link-limits.ts'
import { draw, mix } from '../random/mix.ts'
import type { Network } from '../network/network.ts'
import type { Pipe } from '../network/pipe.ts'

const KEEP_ALIVE_US = linkLimits.keepAliveMs * 1000
/** How long a receiver waits for a keep-alive before it closes the stream. */
export const SILENCE_US = linkLimits.silenceMs * 1000

/**
 * Times out silent streams. Keep-alives are not simulated as events: a timeout is scheduled only while none could
 * arrive, because the link is blocked or the sender is paused.
 */
export class Silence {
  private readonly host: AttemptHost
  private readonly network: Network
  private readonly onTimeout: (pipe: Pipe) => void

  constructor(host: AttemptHost, network: Network, onTimeout: (pipe: Pipe) => void) {
    this.host = host
    this.network = network
    this.onTimeout = onTimeout
  }

  /** Starts the timeout if a change to links or processes has silenced the pipe. */
  reconsider(pipe: Pipe): void {
    const heardUs = this.lastHeardUs(pipe)
    const wasQuiet = pipe.isQuiet
    pipe.isQuiet = this.isQuiet(pipe)
    if (!pipe.isQuiet || wasQuiet) return
    pipe.heardUs = heardUs
    if (!pipe.isWatched) this.watch(pipe)
  }

  /** When the receiver last got any traffic, assuming regular keep-alives until the pipe went quiet. */
  lastHeardUs({ heardUs, isQuiet, key }: Pipe): number {
    if (isQuiet) return heardUs
    return Math.max(heardUs, this.host.nowUs - (draw(mix(this.network.seed, key), 3) % KEEP_ALIVE_US))
  }

  /** Handles a `silence` event: times out the pipe if it has been quiet for long enough. */
  check(pipe: Pipe): void {
    pipe.isWatched = false
    if (pipe.isShut || !this.isQuiet(pipe)) return
    if (this.host.nowUs < pipe.heardUs + SILENCE_US) this.watch(pipe)
    else this.onTimeout(pipe)
  }

  private isQuiet({ from, to, isHere, stalledSinceUs }: Pipe): boolean {
    return !isHere && (stalledSinceUs >= 0 || this.host.isPaused(from.index) || this.network.isBlocked(from, to))
  }

  private watch(pipe: Pipe): void {
    const { from, to, heardUs } = pipe
    pipe.isWatched = true
    this.host.queue.pushLinkEvent(heardUs + SILENCE_US, EventKind.silence, to, from, pipe)
  }
}
