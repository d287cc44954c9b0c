import type { DhtMessage } from '../../nodes/dht/messages/messages.ts'
import type { DhtState } from '../../nodes/dht/state/state.ts'
import { reportedExchangeBugs } from './dht-exchanges.ts'
import type { ReportedBug } from './reported-bug.ts'
import { isSuspected } from '../../nodes/failure-detection/heartbeats.ts'

/** A handover has failed if this many batches for one member are unanswered. One or two can be chance. */
const FAILED_AFTER_BATCHES = 3
/** The time after which the scenario's nodes suspect a member. */
const AWAY_AFTER_MS = 1_000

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
  {
    id: 'scylladb-23712',
    source: 'https://github.com/scylladb/scylladb/issues/23712',
    about: 'A tombstone is collected while a node with an older copy is away, so the deleted value returns',
    violates: 'an answer holds nothing that was replaced',
    rarity: 'very rare',
    intercept: ({ state, ctx, handle }) => {
      for (const { agreed } of state.deletions.values())
        for (const id of state.history.members.keys())
          if (isSuspected(state.heartbeats, id, ctx.now, AWAY_AFTER_MS)) agreed.add(id)
      handle()
      // The reported system keeps nothing of a collected tombstone.
      state.collected.clear()
    },
  },
  ...reportedExchangeBugs,
]
