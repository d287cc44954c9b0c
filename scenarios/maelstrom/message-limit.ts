import type { Millis } from '../../sim/machine/machine.ts'
import type { MaelstromSettings } from './workloads/workload.ts'

/** What each node adds to the limit. */
const MESSAGES_PER_MS = 1
const MESSAGES_PER_OPERATION = 100
/** How far ahead of the clock nodes may spend. An early loop would otherwise use up the whole run's limit first. */
const ADVANCE_MS = 5_000
/** The node count of the largest challenge. Beyond it the limit grows quadratically, as all-to-all gossip does. */
const LARGE_CLUSTER = 25

/** Limits the messages between nodes. Computation takes no virtual time, so nothing else slows a message loop down. */
export class MessageLimit {
  private readonly settings: MaelstromSettings
  private readonly byType = new Map<string, number>()
  private total = 0

  constructor(settings: MaelstromSettings) {
    this.settings = settings
  }

  count(type: string): void {
    this.total++
    this.byType.set(type, (this.byType.get(type) ?? 0) + 1)
  }

  /** Returns an explanation if the limit is exceeded. */
  exceeded(nowMs: Millis): string | undefined {
    const { nodes, operations, durationMs } = this.settings
    // Slow final reads can extend a run beyond its duration.
    const perNode =
      MESSAGES_PER_MS * Math.max(Math.min(durationMs, nowMs + ADVANCE_MS), nowMs) + MESSAGES_PER_OPERATION * operations
    const limit = Math.ceil(perNode * nodes * Math.max(1, nodes / LARGE_CLUSTER))
    if (this.total <= limit) return undefined
    const [type, count] = [...this.byType].reduce((most, entry) => (entry[1] > most[1] ? entry : most))
    return `the run exceeded its limit of ${limit} messages between nodes. The most frequent type was ${JSON.stringify(type)} (${count} messages). Check for handlers that reply to replies or forward messages in a loop`
  }
}
