import { entriesIn } from '../../merkle/tree.ts'
import type { Position } from '../../ring/ring.ts'
import { isSame, NOTHING, type Siblings, type Value } from '../../versions/siblings.ts'
import type { Dht } from './dht.ts'
import { spanAfter } from './item-index.ts'
import { itemOf } from './items.ts'
import { type FiledValue, filesOf, isFiled, type KeptSiblings, type KeptValue, lengthOf } from './kept-value.ts'
import { makeDurable } from './persistence.ts'
import { setItem } from './set-item.ts'
import type { DhtState, StoredItem } from './state.ts'
import { listValues, readValue, readValues, removeValue, writeValue } from './value-file.ts'

/**
 * Large values are stored in files, outside memory and the journal. Each file is written once under a unique name,
 * synced together with its journal record, and removed when the journal no longer refers to it. A crash can leave
 * orphaned files. It can also leave a record without its file; that write was never acknowledged, so the previous
 * version is used.
 *
 * Checksums detect files that are lost or corrupted later. The node then acts as a replica that lacks the value until
 * repair restores it or the file becomes readable again.
 */

/** The maximum number of files removed per call. */
const MAX_REMOVED = 1_000
/** The maximum number of items that one call passes in search of a file to scrub. */
const MAX_PASSED = 1_000

/** Moves values larger than `largeValueBytes` into files. */
export function putAway(dht: Dht, siblings: KeptSiblings): KeptSiblings {
  const { state, ctx, rules } = dht
  return withFiles(dht, siblings, (value) =>
    writeValue(ctx.disk, rules.fileName(state.generation, state.files.next++), value),
  )
}

/** Returns the shape that `putAway` would give the versions, without writing a file. */
export function asKept(dht: Dht, siblings: KeptSiblings): KeptSiblings {
  return withFiles(dht, siblings, (value) => ({ file: '', isText: false, length: lengthOf(value), checksum: 0 }))
}

function withFiles({ options }: Dht, siblings: KeptSiblings, fileOf: (value: Value) => FiledValue): KeptSiblings {
  const isLong = (value: KeptValue | null): value is Value =>
    value !== null && !isFiled(value) && lengthOf(value) > options.largeValueBytes
  if (options.largeValueBytes === Infinity || !siblings.versions.some(({ value }) => isLong(value))) return siblings
  const versions = siblings.versions.map(({ dot, value }) => ({ dot, value: isLong(value) ? fileOf(value) : value }))
  return { clock: siblings.clock, versions }
}

/** Replaces corrupt local values with those from another replica. Returns `known` itself if none was replaced. */
export function mended(known: KeptSiblings, given: Siblings): KeptSiblings {
  const versions = known.versions.map((version) => {
    if (!isFiled(version.value) || version.value.isLost !== true) return version
    return given.versions.find(({ dot }) => isSame(dot, version.dot)) ?? version
  })
  return versions.every((version, place) => version === known.versions[place]) ? known : { ...known, versions }
}

/** Returns a key's versions with their values loaded, or undefined if any is corrupt. */
export function readItem(dht: Dht, position: Position): Siblings | undefined {
  const item = dht.state.items.get(position)
  if (item === undefined) return NOTHING
  if (item.isLost) return undefined
  const read = readValues(dht.ctx.disk, item.siblings, dht.rules.isIntact)
  if (read === undefined) noticeLoss(dht, position, item)
  return read
}

function noticeLoss(dht: Dht, position: Position, { key, siblings }: StoredItem): void {
  const { state, ctx, rules } = dht
  const versions = siblings.versions.map(({ dot, value }) => {
    const isLost = isFiled(value) && readValue(ctx.disk, value, rules.isIntact) === undefined
    return { dot, value: isLost ? ({ ...value, isLost } as const) : value }
  })
  setItem(dht, position, itemOf(state.items, key, { clock: siblings.clock, versions }))
  state.tally.lostValues++
  ctx.note('has lost a value', { key })
}

/** Marks the files that `before` uses and `after` does not for removal. */
export function releaseFiles({ files }: DhtState, before: StoredItem | undefined, after?: StoredItem): void {
  if (before === undefined) return
  const kept = after === undefined ? [] : filesOf(after.siblings)
  files.unused.push(...filesOf(before.siblings).filter((file) => !kept.includes(file)))
}

export function removeUnused(dht: Dht): void {
  const { unused, arePinned } = dht.state.files
  if (unused.length === 0 || arePinned) return
  // Sync first, or the journal could still refer to these files after a crash.
  makeDurable(dht)
  for (const file of unused.splice(0, MAX_REMOVED)) removeValue(dht.ctx.disk, file)
}

/** At startup, removes orphaned files and marks values whose files are missing as lost. */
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

/** Scrubs one item's files per call, so that corruption is found while other replicas are still intact. */
export function checkNextFile(dht: Dht): void {
  const { state, options } = dht
  if (options.largeValueBytes === Infinity) return
  // The first try may reach the end of a pass.
  const position = nextWithFiles(state) ?? nextWithFiles(state)
  if (position === undefined) return
  const item = state.items.get(position)!
  if (item.isLost) findAgain(dht, position, item)
  else readItem(dht, position)
}

/** Advances the scrub. After the last item, it begins again. */
function nextWithFiles({ files, items, index }: DhtState): Position | undefined {
  let passed = 0
  for (const [position] of entriesIn(index.all, spanAfter(files.checked))) {
    files.checked = position
    if (filesOf(items.get(position)!.siblings).length > 0) return position
    if (++passed === MAX_PASSED) return undefined
  }
  files.checked = ''
  return undefined
}

/** Rereads lost files. The error may be transient, and a write's coordinator may have the only copy. */
function findAgain(dht: Dht, position: Position, { key, siblings }: StoredItem): void {
  const { state, ctx, rules } = dht
  const versions = siblings.versions.map((version) => {
    if (!isFiled(version.value)) return version
    const { isLost, ...value } = version.value
    const isFound = isLost === true && readValue(ctx.disk, value, rules.isIntact) !== undefined
    return isFound ? { dot: version.dot, value } : version
  })
  if (versions.every((version, place) => version === siblings.versions[place])) return
  setItem(dht, position, itemOf(state.items, key, { clock: siblings.clock, versions }))
  state.changed?.add(position)
  ctx.note('has found a value again', { key })
}
