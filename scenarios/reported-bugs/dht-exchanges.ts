import type { Comparison, DhtMessage, PeerRecord } from '../../nodes/dht/messages/messages.ts'
import type { DhtState } from '../../nodes/dht/state/state.ts'
import { ForwardingContext } from '../../nodes/forwarding-context.ts'
import type { Context, NodeId } from '../../sim/machine/machine.ts'
import type { ReportedBug } from './reported-bug.ts'

/** The version of a node's own record that it has last sent, and the timestamp that stands for that version. */
interface LastStamp {
  version: number
  stamp: number
}

interface BuggyState extends DhtState {
  lastStamp?: LastStamp
}

/** Marks a record whose version is a timestamp. A node's own generations count from 1. */
const NO_GENERATION = 0

/** Sends a node's own record without its generation, and with the wall clock as its version. */
class StampingRecords extends ForwardingContext<DhtMessage, never> {
  readonly #last: LastStamp

  constructor(outer: Context<DhtMessage, never>, last: LastStamp) {
    super(outer)
    this.#last = last
  }

  override send(to: NodeId, message: DhtMessage): void {
    if (message.type !== 'GossipAck') return super.send(to, message)
    super.send(to, { ...message, records: message.records.map((record) => this.#stamped(record)) })
  }

  #stamped(record: PeerRecord): PeerRecord {
    if (record.generation === NO_GENERATION) return record
    const last = this.#last
    // As in the reported system, timestamps increase within one process, whatever its clock does.
    if (record.version !== last.version) last.stamp = Math.max(last.stamp + 1, Math.floor(this.wallClock))
    last.version = record.version
    return { ...record, generation: NO_GENERATION, version: last.stamp }
  }
}

function noStamp(): LastStamp {
  return { version: 0, stamp: 0 }
}

/** Gives each key that both sides have the local digest, so that only a missing key is a difference. */
function withoutContents({ items }: DhtState, { arc, part }: Comparison): Comparison {
  if ('digest' in part) return { arc, part }
  const entries = part.entries.map(([position, digest]) => [position, items.get(position)?.digest ?? digest] as const)
  return { arc, part: { ...part, entries } }
}

export const reportedExchangeBugs: readonly ReportedBug<BuggyState, DhtMessage>[] = [
  {
    id: 'cockroach-30031',
    source: 'https://github.com/cockroachdb/cockroach/issues/30031',
    about:
      'Gossip is ordered by wall clock, so a node that restarts with an earlier time is ignored until it catches up',
    violates: 'the ring settles',
    rarity: 'rare',
    startContext: (ctx) => new StampingRecords(ctx, noStamp()),
    intercept: ({ state, ctx, handle }) => {
      state.lastStamp ??= noStamp()
      handle({ ctx: new StampingRecords(ctx, state.lastStamp) })
    },
  },
  {
    id: 'ferrosa-47',
    source: 'https://github.com/ferrosadb/ferrosa/pull/47',
    about: 'Anti-entropy compares keys and not their contents, so it never repairs a replica that has an older value',
    violates: 'all replicas are equal',
    rarity: 'very rare',
    intercept: ({ state, message, handle }) => {
      if (message?.type !== 'Compare') return handle()
      handle({ message: { ...message, parts: message.parts.map((part) => withoutContents(state, part)) } })
    },
  },
]
