import { syncJournal } from '../../storage/journal.ts'
import { isWithin } from '../messages/identifiers.ts'
import type { Chord } from '../state/chord.ts'
import type { Compare, Fetch, Pair, Store } from '../messages/messages.ts'
import { isMember } from '../state/neighbours.ts'
import { persistDrop, persistPair } from '../state/persistence.ts'
import type { ChordState } from '../state/state.ts'

/** Local storage of pairs, both as owner and as replica. */

/** Whether the node accepts pairs. A leaving node does not, because they would be lost when it goes. */
export function takesPairs({ phase }: ChordState): boolean {
  return phase === 'member'
}

/** A node owns the identifiers in (predecessor, self]. Without a predecessor, it trusts the lookup that chose it. */
export function owns({ self, predecessor }: ChordState, place: number): boolean {
  return predecessor === null || isWithin(predecessor.id, place, self.id)
}

/** Stores the pairs that are newer than the local copies, and cancels any pending drop of their keys. */
export function hold(chord: Chord, pairs: readonly Pair[]): void {
  const { state } = chord
  for (const pair of pairs) {
    state.going.delete(pair.key)
    if (!chord.rules.isNewer(pair.version, state.pairs.get(pair.key))) continue
    state.pairs.set(pair.key, pair)
    persistPair(chord, pair)
  }
}

export function isNewer(version: number, held: Pair | undefined): boolean {
  return held === undefined || version > held.version
}

/** Stops reporting these pairs as held, so that no other node drops its copy because of them. */
export function beginDropping(state: ChordState, pairs: readonly Pair[]): void {
  for (const { key } of pairs) state.going.add(key)
}

export function stopDropping(state: ChordState, pairs: readonly Pair[]): void {
  for (const { key } of pairs) state.going.delete(key)
}

/** Drops the pairs, except those that were stored again since `beginDropping`. */
export function finishDropping(chord: Chord, pairs: readonly Pair[]): void {
  const { state, ctx } = chord
  for (const { key, version } of pairs) {
    if (!state.going.delete(key) || state.pairs.get(key)?.version !== version) continue
    state.pairs.delete(key)
    persistDrop(chord, key)
    state.counts.handedOver++
  }
  syncJournal(state.journal, ctx.disk)
}

/** Syncs the journal, so that acknowledged pairs survive a crash. */
export function makeDurable(chord: Chord): void {
  const { journal } = chord.state
  const { disk } = chord.ctx
  syncJournal(journal, disk)
}

export function onStore(chord: Chord, from: string, { request, pairs }: Store): void {
  const { state, ctx } = chord
  const accepted = takesPairs(state)
  if (accepted) {
    hold(chord, pairs)
    chord.rules.makeDurable(chord)
  }
  ctx.send(from, { type: 'Stored', request, accepted })
}

export function onCompare(chord: Chord, from: string, { request, keys, versions }: Compare): void {
  const { state, ctx } = chord
  const { isNewer: replaces, countsWhileGoing } = chord.rules
  const lacks = keys.filter((key, place) => {
    return replaces(versions[place]!, state.pairs.get(key)) || (state.going.has(key) && !countsWhileGoing())
  })
  ctx.send(from, { type: 'Compared', request, accepted: takesPairs(state), lacks })
}

export function onFetch({ state, ctx }: Chord, from: string, { request, key }: Fetch): void {
  const pair = state.pairs.get(key) ?? null
  ctx.send(from, { type: 'Fetched', request, member: isMember(state), pair })
}
