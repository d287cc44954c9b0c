import { comparePositions, type Position } from '../../ring/ring.ts'
import type { Dht } from '../../dht/state/dht.ts'
import { everyHome, homesOf } from '../../dht/requests/quorum.ts'
import { FILE_KEY_PREFIX, isFileKey } from '../files/version.ts'
import type { Arc } from '../messages/messages.ts'
import type { Search } from '../messages/requests.ts'
import type { Section } from '../state/state.ts'

/** Splits the ring at every token of every ring in force. The replicas are those of the keys with this prefix. */
export function sectionsOf(dht: Dht, keyPrefix = ''): readonly Section[] {
  const tokens = dht.rules.ringsToAsk(dht.state).flatMap(({ ring }) => ring.map(({ position }) => position))
  const ends = [...new Set(tokens)].sort(comparePositions)
  return ends.map((upTo, place) => {
    const homes = homesOf(dht, upTo, keyPrefix)
    return { arc: [ends.at(place - 1)!, upTo], homes, members: everyHome(homes) }
  })
}

/** The prefix of the keys that a search covers, which decides who their replicas are. */
export function keyPrefixOf({ list }: Search): string {
  return list !== undefined && isFileKey(list.keyPrefix) ? list.keyPrefix : FILE_KEY_PREFIX
}

/** The sections of the chunks, followed by those of the wide keys, which have other replicas. */
export function sectionsOfAllKeys(dht: Dht): readonly Section[] {
  const { wideKeys = [] } = dht.state.history
  return [...sectionsOf(dht), ...wideKeys.flatMap(({ prefix }) => sectionsOf(dht, prefix))]
}

export function isWithin(position: Position, [after, upTo]: Arc): boolean {
  return after < upTo ? position > after && position <= upTo : position > after || position <= upTo
}

/** Merges adjacent arcs. */
export function joined(arcs: readonly Arc[]): readonly Arc[] {
  const all: Arc[] = []
  for (const [after, upTo] of arcs) {
    const last = all.at(-1)
    if (last?.[1] === after && last[0] !== upTo) all[all.length - 1] = [last[0], upTo]
    else all.push([after, upTo])
  }
  return all
}

/** Returns the index of the arc that contains a position. The arcs must be disjoint, and sorted by their ends. */
export function findArc(position: Position, arcs: readonly Arc[]): number | undefined {
  let low = 0
  let high = arcs.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (arcs[middle]![1] < position) low = middle + 1
    else high = middle
  }
  // Only the first arc can wrap around.
  const index = low < arcs.length ? low : 0
  return arcs.length > 0 && isWithin(position, arcs[index]!) ? index : undefined
}
