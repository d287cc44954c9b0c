import type { Millis, NodeId } from '../../sim/machine/machine.ts'
import { duration } from '../../reports/text/words.ts'

/** A stall this long can trigger an election timeout. */
const BUSY_MS = 250

/** A process resumed from an injected pause reports it as a stall, so reports are ignored for this long. */
const WAKING_MS = 1_000

/**
 * Tracks host stalls during the recovery phase, as measured by each process. Timeouts on an overloaded host are not the
 * fault of the system under test.
 */
export class Lateness {
  private readonly fromMs: Millis
  private worst: { readonly who: string; readonly lateMs: Millis } | undefined
  private readonly sums = new Map<NodeId, Millis>()

  constructor(calmAtMs: Millis) {
    this.fromMs = calmAtMs + WAKING_MS
  }

  of(who: NodeId, lateMs: Millis, nowMs: Millis): void {
    if (nowMs < this.fromMs) return
    this.sums.set(who, (this.sums.get(who) ?? 0) + Math.max(0, lateMs))
    if (lateMs >= BUSY_MS && lateMs > (this.worst?.lateMs ?? 0)) this.worst = { who, lateMs }
  }

  /** The highest total stall time of any process. */
  get mostMs(): Millis {
    return Math.max(0, ...this.sums.values())
  }

  /** Describes the worst significant stall, if any. */
  get inWords(): string | undefined {
    return this.ofAtLeast(BUSY_MS)
  }

  /** Describes the worst stall if it lasted at least `lateMs`. */
  ofAtLeast(lateMs: Millis): string | undefined {
    if (this.worst === undefined || this.worst.lateMs < lateMs) return undefined
    return `during the recovery phase ${this.worst.who} was stalled for ${duration(this.worst.lateMs)}`
  }
}
