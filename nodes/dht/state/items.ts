import { utf8Length } from '../../../sim/encoding/utf8.ts'
import type { Position } from '../../ring/ring.ts'
import { sha1OfText } from '../../ring/sha1.ts'
import { textOf } from '../../versions/siblings.ts'
import { isAnyLost, type KeptSiblings, lengthOf } from './kept-value.ts'
import type { AnyItem, StoredItem } from './state.ts'

/** The length of an item digest in hex digits. */
const DIGEST_DIGITS = 16

/** Returns a key's position on the ring. */
export function positionOf(key: string): Position {
  return sha1OfText(key)
}

export function itemOf(key: string, siblings: KeptSiblings): StoredItem {
  const isLost = isAnyLost(siblings)
  // A corrupt item gets a different digest, so that anti-entropy repairs it.
  const text = isLost ? `lost ${textOf(siblings)}` : textOf(siblings)
  return { key, siblings, digest: sha1OfText(text).slice(0, DIGEST_DIGITS), isLost }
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
