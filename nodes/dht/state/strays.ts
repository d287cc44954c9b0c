/** Finds stray copies, which are items that a node holds but does not replicate, a few at a time. */
import { entriesIn, overlapOf, sumOf } from '../../merkle/tree.ts'
import type { Position } from '../../ring/ring.ts'
import { isOwn } from './contents.ts'
import type { Dht } from './dht.ts'
import { indexView, spanAfter } from './item-index.ts'
import type { DhtState } from './state.ts'

/** Restarts the handover for the current ring. */
export function findStrays(dht: Dht): void {
  const { state } = dht
  indexView(state)
  state.strays.clear()
  state.straysAfter = ''
  openWindow(dht)
}

/** The number of items that this node holds in parts of the ring where it is no replica of an ordinary key. */
export function countStrays({ index }: DhtState): number {
  return sumOf(index.all, index.foreign).count
}

/** The stray copies that one round works on. `next` is where the following window begins, or empty after the last. */
interface Window {
  readonly positions: readonly Position[]
  readonly next: Position
}

export function openWindow({ state, options }: Dht): Window {
  const { index, items, strays } = state
  const rest = spanAfter(state.straysAfter)
  const positions: Position[] = []
  let looked = 0
  for (const span of index.foreign) {
    for (const [position] of entriesIn(index.all, overlapOf(span, rest))) {
      if (!strays.has(position) && !isOwn(state, position, items.get(position)!.key)) strays.set(position, new Set())
      if (strays.has(position)) positions.push(position)
      if (++looked === options.maxStraysAtOnce) return { positions, next: position }
    }
  }
  return { positions, next: '' }
}
