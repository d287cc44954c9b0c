import type { DhtMessage } from '../../nodes/dht/messages/messages.ts'
import type { DhtState } from '../../nodes/dht/state/state.ts'
import type { ReportedBug } from './reported-bug.ts'

/** A handover has failed if this many batches for one member are unanswered. One or two can be chance. */
const FAILED_AFTER_BATCHES = 3

export const reportedDhtBugs: readonly ReportedBug<DhtState, DhtMessage>[] = [
  {
    id: 'riak-kv-847',
    source: 'https://github.com/basho/riak_kv/issues/847',
    about: 'After a failed handover, a fallback does not try again until it restarts',
    violates: 'all replicas are equal',
    rarity: 'common',
    intercept: ({ state, ctx, handle }) => {
      for (const [member, patience] of state.takers) {
        const unanswered = [...state.handovers.values()].filter(({ to }) => to === member)
        if (unanswered.length >= FAILED_AFTER_BATCHES) patience.askedMs = ctx.now
      }
      handle()
    },
  },
]
