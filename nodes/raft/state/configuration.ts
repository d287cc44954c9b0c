import type { NodeId } from '../../../sim/machine/machine.ts'
import { withAddresses } from '../messages/addresses.ts'
import { introduceAdded } from './introductions.ts'
import { appendEntry, entryAt, lastIndex, type Log } from './log.ts'
import type { Entry } from '../messages/messages.ts'
import type { Raft } from './raft.ts'
import type { Configuration, Leadership, Progress, RaftState } from './state.ts'
import { truncateUncommitted } from './safety.ts'

/**
 * Returns the configuration in effect at index `last`. A configuration entry takes effect as soon as it is appended,
 * committed or not, and is undone if it is overwritten (dissertation, section 4.1). If the log has none, the snapshot's
 * configuration or the initial members apply.
 */
export function configurationAt(raft: Raft, log: Log, snapshotted: Configuration | null, last: number): Configuration {
  for (let index = last; index > Math.max(log.baseIndex, snapshotted?.index ?? 0); index--) {
    const entry = entryAt(log, index)
    if (entry !== undefined && entry.servers !== null) return configurationOf(index, entry.servers, entry)
  }
  return snapshotted ?? { index: 0, servers: raft.servers }
}

function configurationOf(index: number, servers: readonly NodeId[], { addresses }: Entry): Configuration {
  return { index, servers, ...withAddresses(addresses) }
}

/** Switches to a configuration and registers the addresses of its new servers. */
export function adopt({ state, ctx }: Raft, configuration: Configuration): void {
  if (configuration.addresses !== undefined) introduceAdded(ctx, configuration, state.configuration)
  state.configuration = configuration
}

/** Appends an entry. If it is a configuration entry, it takes effect immediately. */
export function appendAndAdopt(raft: Raft, entry: Entry): void {
  const { state, ctx } = raft
  appendEntry(state.log, entry)
  const { servers } = entry
  if (servers === null) return
  adopt(raft, configurationOf(lastIndex(state.log), servers, entry))
  ctx.note('configuration appended', { index: state.configuration.index, servers })
  if (state.leadership !== null) syncFollowers(raft, state.leadership)
}

/** Removes the entry at the index and all that follow, and goes back to the configuration before them. */
export function truncateAndRollBack(raft: Raft, index: number): void {
  const { state, ctx } = raft
  truncateUncommitted(raft, index)
  if (state.configuration.index < index) return
  adopt(raft, configurationAt(raft, state.log, state.snapshot?.configuration ?? null, index - 1))
  ctx.note('configuration rolled back', { index: state.configuration.index, servers: state.configuration.servers })
}

/** Updates the leader's `followers` and `isMember` to match the current configuration. */
export function syncFollowers({ state, ctx }: Raft, leadership: Leadership): void {
  const { servers } = state.configuration
  const known = new Map([...leadership.followers, ...joinerOf(leadership)].map((follower) => [follower.id, follower]))
  if (leadership.joining !== null && servers.includes(leadership.joining.progress.id)) leadership.joining = null
  leadership.isMember = servers.includes(ctx.self)
  // Building the array with push gives it a stable V8 elements kind, which keeps the leader's hot loops fast.
  const followers: Progress[] = []
  for (const id of servers) if (id !== ctx.self) followers.push(known.get(id) ?? newProgress(id, lastIndex(state.log)))
  leadership.followers = followers
}

function joinerOf({ joining }: Leadership): readonly Progress[] {
  return joining === null ? [] : [joining.progress]
}

/** Creates the progress for a new follower, optimistically assuming that it has the whole log. */
export function newProgress(id: NodeId, lastIndexOfLog: number): Progress {
  return {
    id,
    nextIndex: lastIndexOfLog + 1,
    matchIndex: 0,
    mode: 'probe',
    inFlight: [],
    waitingSinceMs: 0,
    waitingSinceRound: 0,
    ackedRound: 0,
    transfer: null,
  }
}

/**
 * Whether this server may start an election. A removed server may do so only while its removal is uncommitted, since it
 * may be the only one that can win (dissertation, section 4.2.2). Its own vote does not count.
 */
export function mayCampaign({ configuration, commitIndex }: RaftState, self: NodeId): boolean {
  return configuration.servers.includes(self) || configuration.index > commitIndex
}
