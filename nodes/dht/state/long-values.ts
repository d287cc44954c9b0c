import type { Position } from '../../ring/ring.ts'
import { isSame, NOTHING, type Siblings, type Value } from '../../versions/siblings.ts'
import type { Dht } from './dht.ts'
import { itemOf } from './items.ts'
import { filesOf, isFiled, type KeptSiblings, type KeptValue, lengthOf } from './kept-value.ts'
import { makeDurable } from './persistence.ts'
import type { DhtState, StoredItem } from './state.ts'
import { listValues, readValue, readValues, removeValue, writeValue } from './value-file.ts'

/**
 * Long values lie in files, so that neither memory nor the journal has to hold them. A file is written once, under a name
 * that no other ever has, shares its sync with the record that names it, and is removed once the journal names it no
 * longer. So a crash may leave files that nobody needs; and where a record outlives the file it came with, nobody was told
 * of either, and what was known before counts.
 *
 * A file that the disk lost or damaged later is noticed by its checksum: its node is then a replica that lacks the value,
 * and repair brings it again, unless the file can be read again before.
 */

/** Files removed in one go, at most. */
const MOST_REMOVED = 1_000

/** Writes each value that is longer than the node keeps in memory to a file. */
export function putAway({ state, ctx, options, rules }: Dht, siblings: KeptSiblings): KeptSiblings {
  const isLong = (value: KeptValue | null): value is Value =>
    value !== null && !isFiled(value) && lengthOf(value) > options.largeValueBytes
  if (options.largeValueBytes === Infinity || !siblings.versions.some(({ value }) => isLong(value))) return siblings
  const { files, generation } = state
  const versions = siblings.versions.map(({ dot, value }) => ({
    dot,
    value: isLong(value) ? writeValue(ctx.disk, rules.fileName(generation, files.next++), value) : value,
  }))
  return { clock: siblings.clock, versions }
}

/** With the values that were lost here and that another replica gives; the same where it gives none of them. */
export function mended(known: KeptSiblings, given: Siblings): KeptSiblings {
  const versions = known.versions.map((version) => {
    if (!isFiled(version.value) || version.value.isLost !== true) return version
    return given.versions.find(({ dot }) => isSame(dot, version.dot)) ?? version
  })
  return versions.every((version, place) => version === known.versions[place]) ? known : { ...known, versions }
}

/** What is known here of a key, with all values; undefined where one of them is lost, so that nobody can say. */
export function readItem(dht: Dht, position: Position): Siblings | undefined {
  const item = dht.state.items.get(position)
  if (item === undefined) return NOTHING
  if (item.isLost) return undefined
  const read = readValues(dht.ctx.disk, item.siblings, dht.rules.isIntact)
  if (read === undefined) noticeLoss(dht, position, item)
  return read
}

function noticeLoss({ state, ctx, rules }: Dht, position: Position, { key, siblings }: StoredItem): void {
  const versions = siblings.versions.map(({ dot, value }) => {
    const isLost = isFiled(value) && readValue(ctx.disk, value, rules.isIntact) === undefined
    return { dot, value: isLost ? ({ ...value, isLost } as const) : value }
  })
  state.items.set(position, itemOf(key, { clock: siblings.clock, versions }))
  state.tally.lostValues++
  ctx.note('has lost a value', { key })
}

/** Files of an item that the one in its place does not name. */
export function releaseFiles({ files }: DhtState, before: StoredItem | undefined, after?: StoredItem): void {
  if (before === undefined) return
  const kept = after === undefined ? [] : filesOf(after.siblings)
  files.unused.push(...filesOf(before.siblings).filter((file) => !kept.includes(file)))
}

export function removeUnused(dht: Dht): void {
  const { unused, arePinned } = dht.state.files
  if (unused.length === 0 || arePinned) return
  // Until that is durable, the journal may name them yet.
  makeDurable(dht)
  for (const file of unused.splice(0, MOST_REMOVED)) removeValue(dht.ctx.disk, file)
}

/** After a start: what a crash left goes before anything is written, and what is missing counts as lost. */
export function compareWithDisk(dht: Dht): void {
  const { state, ctx, options } = dht
  const items = [...state.items].filter(([, { siblings }]) => filesOf(siblings).length > 0)
  if (items.length === 0 && options.largeValueBytes === Infinity) return
  const left = new Set(listValues(ctx.disk))
  for (const [position, item] of items) {
    const present = filesOf(item.siblings).filter((file) => left.delete(file))
    if (present.length < filesOf(item.siblings).length) noticeLoss(dht, position, item)
  }
  for (const file of left) removeValue(ctx.disk, file)
}

/** One file after the other is read through, so that damage comes to light while other replicas are whole. */
export function checkNextFile(dht: Dht): void {
  const { state, options } = dht
  const { files, items } = state
  if (options.largeValueBytes === Infinity) return
  if (files.toCheck.length === 0) {
    files.toCheck = [...items].flatMap(([position, { siblings }]) => (filesOf(siblings).length > 0 ? [position] : []))
  }
  const position = files.toCheck.pop()
  if (position === undefined) return
  const item = items.get(position)
  if (item?.isLost === true) findAgain(dht, position, item)
  else readItem(dht, position)
}

/** An error of the disk may pass, and no other replica need have the value: a write reaches its coordinator first. */
function findAgain({ state, ctx, rules }: Dht, position: Position, { key, siblings }: StoredItem): void {
  const versions = siblings.versions.map((version) => {
    if (!isFiled(version.value)) return version
    const { isLost, ...value } = version.value
    const isFound = isLost === true && readValue(ctx.disk, value, rules.isIntact) !== undefined
    return isFound ? { dot: version.dot, value } : version
  })
  if (versions.every((version, place) => version === siblings.versions[place])) return
  state.items.set(position, itemOf(key, { clock: siblings.clock, versions }))
  state.changed?.add(position)
  ctx.note('has found a value again', { key })
}
