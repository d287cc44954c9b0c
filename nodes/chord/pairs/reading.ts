import type { Chord } from '../state/chord.ts'
import type { Fetched, Get, Pair } from '../messages/messages.ts'
import { owns, takesPairs } from './pairs.ts'
import { ask } from '../state/requests.ts'
import type { Reading } from '../state/state.ts'

/**
 * Quorum reads. A new owner may have a stale copy or none. A write is acknowledged by all replicas, so as long as a
 * majority of them are still replicas, reading from a majority finds it.
 */

/** More than half of the copies. */
function copiesToRead(copies: number): number {
  return Math.floor(copies / 2) + 1
}

export function onGet(chord: Chord, from: string, message: Get): void {
  const { state, ctx } = chord
  const { request, key, place } = message
  if (!takesPairs(state) || !owns(state, place)) {
    ctx.send(from, { type: 'Done', request, status: 'unavailable', pair: null })
    return
  }
  const replicas = state.successors.slice(0, state.copies - 1)
  const id = state.nextRequest++
  const waiting = new Set(replicas.map(({ node }) => node))
  const reading: Reading = { from, request, waiting, answers: 1, newest: state.pairs.get(key) ?? null }
  state.readings.set(id, reading)
  for (const replica of replicas) {
    ask(chord, replica, (number) => ({ type: 'Fetch', request: number, key }), {
      type: 'read',
      reading: id,
    })
  }
  finishReading(chord, id, reading)
}

export function onFetched(chord: Chord, id: number, from: string, { member, pair }: Fetched): void {
  const { state } = chord
  const reading = state.readings.get(id)
  if (reading === undefined) return
  reading.waiting.delete(from)
  if (member) {
    reading.answers++
    reading.newest = newer(reading.newest, pair)
  }
  finishReading(chord, id, reading)
}

export function onReplicaSilent(chord: Chord, id: number, replica: string): void {
  const { state } = chord
  const reading = state.readings.get(id)
  if (reading === undefined) return
  reading.waiting.delete(replica)
  finishReading(chord, id, reading)
}

function newer(one: Pair | null, other: Pair | null): Pair | null {
  return one === null || (other !== null && other.version > one.version) ? other : one
}

/** Replies with the newest version once every replica has replied or timed out. */
function finishReading({ state, ctx }: Chord, id: number, reading: Reading): void {
  const { from, request, waiting, answers, newest } = reading
  if (waiting.size > 0) return
  state.readings.delete(id)
  if (answers >= copiesToRead(state.copies)) ctx.send(from, { type: 'Done', request, status: 'ok', pair: newest })
  else ctx.send(from, { type: 'Done', request, status: 'unavailable', pair: null })
}
