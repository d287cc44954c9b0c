import type { NodeId } from '../../../sim/machine/machine.ts'
import { entriesIn, overlapOf } from '../../merkle/tree.ts'
import type { Position } from '../../ring/ring.ts'
import { hasKept, keep } from '../state/contents.ts'
import { mostReplicas, spanAfter, stretchesOf, treeWithReplicas } from '../state/item-index.ts'
import type { Dht } from '../state/dht.ts'
import { positionOf } from '../state/items.ts'
import { othersOf } from '../membership/membership.ts'
import type { Member } from '../messages/member.ts'
import type { Fetch, ItemDigest, Offer, Pull, Pulled } from '../messages/messages.ts'
import { isAnswered, mayAsk, newPatience } from '../state/patience.ts'
import { makeDurable } from '../state/persistence.ts'
import { reportSynced } from '../membership/settle.ts'
import { readSome } from './repair.ts'
import type { DhtState, SyncSource } from '../state/state.ts'

/**
 * Starts fetching this node's keys for a new ring. It asks every member, since any of them may hold keys from an older
 * ring or as a fallback. A member replies only in the new view, after which it rejects writes for older ones.
 */
export function beginSync(dht: Dht): void {
  const { state, ctx, options } = dht
  const { history, synced, standing } = state
  if (state.sync?.view === history.view || synced === history.view) return
  if (standing !== 'member' && standing !== 'leaving') return
  // A leaving node has no keys in the new ring.
  const members = standing === 'leaving' ? [] : othersOf(state)
  const sourceOfMember = (member: Member, place: number): SyncSource => ({
    member,
    after: '',
    wanted: new Map(),
    beginsAt: place / members.length,
    isLast: false,
    next: '',
    isDone: false,
    patience: newPatience(ctx.now, options.choresEveryMs),
  })
  state.sync = {
    view: history.view,
    sources: new Map(members.map((member, place) => [member.id, sourceOfMember(member, place)])),
  }
  for (const source of state.sync.sources.values()) requestDigests(dht, source)
  endSync(dht)
}

/** Retries the sources whose reply is overdue. */
export function repeatSync(dht: Dht): void {
  const { state, ctx, options } = dht
  for (const source of state.sync?.sources.values() ?? []) {
    if (source.isDone || !mayAsk(source.patience, ctx.now, options.requestTimeoutMs)) continue
    if (source.wanted.size > 0) pull(dht, source, options.maxItemsPerMessage)
    else requestDigests(dht, source)
  }
}

function requestDigests(dht: Dht, { member, after }: SyncSource): void {
  const { ctx } = dht
  const { history, identity } = dht.state
  ctx.send(member.uri, { type: 'Fetch', view: history.view, to: member.id, by: identity.id, after })
}

/** Requests items. Sources offer mostly the same keys, so each starts at a different offset to reduce duplicates. */
function pull(dht: Dht, source: SyncSource, limit: number): void {
  const { ctx } = dht
  const { history, identity } = dht.state
  const { member, wanted, beginsAt } = source
  const all = [...wanted.keys()]
  const first = Math.floor(beginsAt * all.length)
  const positions = [...all.slice(first), ...all.slice(0, first)].slice(0, limit)
  ctx.send(member.uri, { type: 'Pull', view: history.view, to: member.id, by: identity.id, positions })
}

/** Replies with a page of digests for the local items that the sender should replicate. */
export function onFetch(dht: Dht, from: NodeId, { view, by, after }: Fetch): void {
  const { state, ctx } = dht
  const { maxDigestsPerMessage } = dht.options
  const theirs = [...digestsFor(dht, by, after).take(maxDigestsPerMessage + 1)]
  const digests = theirs.slice(0, maxDigestsPerMessage)
  const isLast = digests.length === theirs.length
  ctx.send(from, { type: 'Offer', view, by: state.identity.id, after, digests, isLast })
}

function* digestsFor({ state, rules }: Dht, member: string, after: Position): Generator<ItemDigest> {
  const { ring } = state.history
  const rest = spanAfter(after)
  for (const { span, last } of stretchesOf(ring)) {
    const place = last > after ? rules.ownersToMoveTo(ring, last, mostReplicas(state)).indexOf(member) : -1
    if (place < 0) continue
    const entries = entriesIn(treeWithReplicas(state, place + 1), overlapOf(span, rest))
    yield* entries.filter(([position]) => !state.index.lost.has(position))
  }
}

export function onOffer(dht: Dht, offer: Offer): void {
  const { state } = dht
  const source = sourceOf(state, offer)
  if (source === undefined || source.wanted.size > 0 || source.after !== offer.after) return
  for (const [position, digest] of offer.digests) {
    if (state.items.get(position)?.digest !== digest) source.wanted.set(position, digest)
  }
  source.isLast = offer.isLast
  source.next = offer.digests.at(-1)?.[0] ?? offer.after
  continueSync(dht, source)
}

/** Returns the source that sent a reply, unless the reply is for another view or the source is done. */
function sourceOf({ sync }: DhtState, { view, by }: Offer | Pulled): SyncSource | undefined {
  const source = sync?.view === view ? sync.sources.get(by) : undefined
  return source?.isDone === true ? undefined : source
}

export function onPull(dht: Dht, from: NodeId, { view, positions }: Pull): void {
  const { state, ctx } = dht
  const wanted = positions.slice(0, dht.options.maxItemsPerMessage)
  // The sender will ask again for any items that do not fit.
  const items = readSome(dht, wanted)
  const missing = wanted.filter((position) => state.items.get(position)?.isLost !== false)
  ctx.send(from, { type: 'Pulled', view, by: state.identity.id, items, missing })
}

export function onPulled(dht: Dht, pulled: Pulled): void {
  const { state } = dht
  if (pulled.view !== state.history.view) return
  state.tally.fetched += keep(dht, pulled.items).news
  makeDurable(dht)
  const source = sourceOf(state, pulled)
  if (source === undefined) return
  // Ignore a duplicate reply. The next request has already been sent.
  if (!markReceived(source, settledBy(state, pulled))) return
  continueSync(dht, source)
}

/** Returns the positions that need not be pulled again after a reply. The node may have had no room for the others. */
export function settledBy(state: DhtState, { items, missing }: Pulled): readonly Position[] {
  const kept = items.flatMap((item) => {
    const position = positionOf(item.key)
    return hasKept(state, position, item) ? [position] : []
  })
  return [...kept, ...missing]
}

/** Removes positions from `wanted` and returns whether any were in it. */
function markReceived({ wanted }: SyncSource, positions: readonly Position[]): boolean {
  const before = wanted.size
  for (const position of positions) wanted.delete(position)
  return wanted.size < before
}

function continueSync(dht: Dht, source: SyncSource): void {
  const { state, ctx } = dht
  const { choresEveryMs, requestTimeoutMs } = dht.options
  isAnswered(source.patience, ctx.now, choresEveryMs, requestTimeoutMs)
  mayAsk(source.patience, ctx.now, requestTimeoutMs)
  // Skip items that have arrived from other sources in the meantime.
  for (const [position, digest] of source.wanted) {
    if (state.items.get(position)?.digest === digest) source.wanted.delete(position)
  }
  if (source.wanted.size > 0) {
    pull(dht, source, dht.options.maxItemsPerMessage)
    return
  }
  if (!source.isLast) {
    source.after = source.next
    requestDigests(dht, source)
    return
  }
  source.isDone = true
  endSync(dht)
}

function endSync(dht: Dht): void {
  const { state } = dht
  if (state.sync === null || [...state.sync.sources.values()].some(({ isDone }) => !isDone)) return
  state.sync = null
  reportSynced(dht)
}
