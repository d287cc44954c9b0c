import type { MembershipEvent } from '../messages/messages.ts'
import type { Dht } from '../state/dht.ts'
import type { History } from '../state/history.ts'

/**
 * Whether a member was removed as dead by another node, and so may return with data that misses later deletions. For
 * `collectAfterMs` after that, no tombstone is collected and it may hand over its data. Later it may not.
 */
export function isEviction({ events }: History, { type, author, member }: MembershipEvent): boolean {
  return type === 'REMOVE' && events.some((other) => other.member.id === author && other.member.uri !== member.uri)
}

/**
 * The authors of a member's LEAVE events since it last joined. Another node writes one only in a failover, for a system
 * to which old data does no harm.
 */
export function leaveAuthors({ events }: History, id: string): readonly string[] {
  const own = events.filter(({ member }) => member.id === id)
  const lastJoin = own.map(({ type }) => type).lastIndexOf('ADD')
  return own.slice(lastJoin + 1).flatMap(({ type, author }) => (type === 'LEAVE' ? [author] : []))
}

/** Stops a node that was evicted too long ago, and leaves its data on disk. Only wall clocks span the time it was down. */
export function exitIfStale({ state, ctx, options }: Dht): boolean {
  const { standing, items, history, identity } = state
  if (standing !== 'removed' || items.size === 0) return false
  const removal = [...history.events]
    .reverse()
    .find(({ type, member }) => type === 'REMOVE' && member.id === identity.id)!
  const ageMs = ctx.wallClock - removal.timestampMs
  if (!isEviction(history, removal) || ageMs < options.collectAfterMs) return false
  if (leaveAuthors(history, identity.id).some((author) => author !== identity.id)) return false
  ctx.exit(
    `this node was removed from the ring ${Math.ceil(ageMs / 1_000)} s ago, so its data could bring back deleted keys. ` +
      'Join with an empty data directory, or, to hand the data over anyway, raise COLLECT_AFTER on this node well above that age',
  )
  return true
}
