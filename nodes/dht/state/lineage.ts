/**
 * Writes are counted for each key, so most keys have one of a few clocks. Items that share theirs take half the memory,
 * and the pauses of the garbage collector shrink with it.
 */
import { remembered } from '../../remembered.ts'
import { sha1OfText } from '../../ring/sha1.ts'
import type { Clock, Dot } from '../../versions/clock.ts'
import { type Siblings, textOf } from '../../versions/siblings.ts'

/** All that is known about a key's versions, except their values. */
export interface Lineage {
  readonly clock: Clock
  readonly dots: readonly Dot[]
  readonly digest: string
}

/** The length of an item digest in hex digits. */
const DIGEST_DIGITS = 16
const CACHE_LIMITS = { texts: 4_096, characters: 512 }

/** Each store has its own cache. Otherwise the size that `bounded` measures would depend on earlier runs. */
const parsersByStore = new WeakMap<object, (json: string) => Lineage>()

export function sharedLineage(store: object, { clock, versions }: Siblings<unknown>): Lineage {
  const parse = parsersByStore.getOrInsertComputed(store, () => remembered(parseLineage, CACHE_LIMITS))
  const dots = versions.map(({ dot }) => dot)
  return parse(JSON.stringify([[...clock], dots]))
}

function parseLineage(json: string): Lineage {
  const [entries, dots] = JSON.parse(json) as [[actor: string, count: number][], Dot[]]
  const clock = new Map(entries)
  const versions = dots.map((dot) => ({ dot, value: null }))
  return { clock, dots, digest: digestOf(textOf({ clock, versions })) }
}

export function digestOf(text: string): string {
  return sha1OfText(text).slice(0, DIGEST_DIGITS)
}
