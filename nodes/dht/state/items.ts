import { utf8Length } from '../../../sim/encoding/utf8.ts'
import type { Position } from '../../ring/ring.ts'
import { sha1OfText } from '../../ring/sha1.ts'
import { textOf } from '../../versions/siblings.ts'
import { isAnyLost, type KeptSiblings, lengthOf } from './kept-value.ts'
import { digestOf, sharedLineage } from './lineage.ts'
import type { AnyItem, DhtState, StoredItem } from './state.ts'

/** Returns a key's position on the ring. */
export function positionOf(key: string): Position {
  return sha1OfText(key)
}

/** Builds an item that is to be stored among `items`. */
export function itemOf(items: DhtState['items'], key: string, siblings: KeptSiblings): StoredItem {
  const { clock, dots, digest } = sharedLineage(items, siblings)
  const versions = siblings.versions.map(({ value }, place) => ({ dot: dots[place]!, value }))
  const isLost = isAnyLost(siblings)
  // A corrupt item gets a different digest, so that anti-entropy repairs it.
  return { key, siblings: { clock, versions }, digest: isLost ? digestOf(`lost ${textOf(siblings)}`) : digest, isLost }
}

/** The approximate size of a version, excluding its value. */
const VERSION_BYTES = 40

/** Estimates the wire size of an item. */
export function bytesOf({ key, siblings }: AnyItem): number {
  let bytes = utf8Length(key) + VERSION_BYTES * siblings.clock.size
  for (const { value } of siblings.versions) bytes += VERSION_BYTES + lengthOf(value)
  return bytes
}

/** Returns the longest prefix that fits in `maxBytes`, but at least one item. */
export function fitting<Any extends AnyItem>(items: readonly Any[], maxBytes: number): readonly Any[] {
  let bytes = 0
  const end = items.findIndex((item, place) => (bytes += bytesOf(item)) > maxBytes && place > 0)
  return end < 0 ? items : items.slice(0, end)
}
