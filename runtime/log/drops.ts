import type { Log } from './log.ts'

/** At most one drop is logged per interval. */
const LINE_EVERY_MS = 5_000
/** The maximum number of distinct reasons counted. Reasons are fixed strings, never remote input. */
const MAX_REASONS = 64

/** Counts dropped messages by reason. Logging is rate-limited, so flooding a node cannot flood its log. */
export class Drops {
  private readonly counts = new Map<string, number>()
  private readonly log: Log
  private lastLineMs = -Infinity
  private silent = 0

  constructor(log: Log) {
    this.log = log
  }

  get byReason(): ReadonlyMap<string, number> {
    return this.counts
  }

  /** Counts a drop. The sender and `detail` appear only in the log. */
  count(reason: string, from?: string, detail?: string): void {
    const counted = this.counts.has(reason) || this.counts.size < MAX_REASONS ? reason : 'other'
    this.counts.set(counted, (this.counts.get(counted) ?? 0) + 1)
    const nowMs = performance.now()
    if (nowMs - this.lastLineMs < LINE_EVERY_MS) {
      this.silent++
      return
    }
    const fields = { reason, from, detail: detail?.slice(0, 200), droppedSinceLastLine: this.silent + 1 }
    this.lastLineMs = nowMs
    this.silent = 0
    this.log.warn(fields, 'dropped a message')
  }
}
