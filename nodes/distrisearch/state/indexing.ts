import { fullTextIndex } from '../../full-text/full-text-index.ts'
import type { AnyItem } from '../../dht/state/state.ts'
import { lengthOf } from '../../dht/state/kept-value.ts'
import { readItem } from '../../dht/state/long-values.ts'
import { NOTHING, valuesOf } from '../../versions/siblings.ts'
import { type FileVersion, isFileKey, isOfSystem, latestOf } from '../files/version.ts'
import { catalogFile, catalogRecord } from './catalog.ts'
import type { SearchNode } from './search-node.ts'
import type { IndexedVersion } from './state.ts'

/** The characters indexed per event. Indexing blocks the node, and at startup there is a lot of it. */
const SLICE_LENGTH = 32_768
/** An item without text also takes time, as much as this many characters. */
const ITEM_LENGTH = 128

/** An upload id ends with the problem of its text extraction. These are the ones that leave readable text out. */
const PARTLY_INDEXED = /\.x\d+\.(?:truncated|too-large|memory|timeout|interrupted|unreadable)$/

/** The memory of a file's entries in the index, and of each byte of its record. */
const INDEX_BYTES = { file: 2_048, perByte: 2.5 }

/** Estimates the memory that the index needs for an item of the storage. */
export function indexBytesOf({ key, siblings }: AnyItem): number {
  if (!isFileKey(key)) return 0
  const recordBytes = Math.max(0, ...siblings.versions.map(({ value }) => lengthOf(value)))
  return INDEX_BYTES.file + INDEX_BYTES.perByte * recordBytes
}

/** Whether the index is up to date with the storage. */
export function isIndexed({ state }: Pick<SearchNode, 'state'>): boolean {
  const { changed } = state.storage
  return changed === null || changed.size === 0
}

/** Applies the storage's changes to the index, whether they came from writes, migration or repair. */
export function indexChanges({ state, ctx, dht }: Pick<SearchNode, 'state' | 'ctx' | 'dht'>): void {
  const { changed, items } = state.storage
  // A backlog is handled by the `index` timer, so that it does not delay messages.
  if (changed === null || changed.size === 0 || state.isCatchingUp) return
  const index = fullTextIndex(state.files)
  let length = 0
  for (const position of changed) {
    if (length >= SLICE_LENGTH) {
      state.isCatchingUp = true
      ctx.setTimer('index', 1)
      return
    }
    changed.delete(position)
    const item = items.get(position)
    const isRecord = item !== undefined && isFileKey(item.key)
    catalogRecord(state.catalog, position, isRecord ? item.key : undefined)
    length += ITEM_LENGTH
    const siblings = isRecord ? readItem(dht, position) : NOTHING
    if (siblings === undefined) {
      // A corrupt item is indexed once it has been repaired. After a transient error there will be no repair.
      if (!items.get(position)!.isLost) changed.add(position)
      continue
    }
    const version = latestOf(valuesOf(siblings))
    const file = version === undefined ? undefined : indexed(position, version)
    const before = state.files.get(position)
    if (before?.upload === file?.upload) continue
    catalogFile(state.catalog, position, before, file)
    if (file === undefined) index.remove(position)
    else index.add(file)
    length += file?.text.length ?? 0
  }
}

/** Converts a version for the index. Returns undefined for tombstones and system records. */
export function indexed(id: string, version: FileVersion): IndexedVersion | undefined {
  return isOfSystem(version) ? undefined : described(id, version)
}

/** Like `indexed`, but includes system records. */
export function described(id: string, version: FileVersion): IndexedVersion | undefined {
  const { node, path, revision, upload, content } = version
  if (content === null) return undefined
  const { type, sizeBytes, modifiedMs, hash, text } = content
  const nameAt = path.lastIndexOf('/') + 1
  const [folder, name] = [path.slice(0, Math.max(0, nameAt - 1)), path.slice(nameAt)]
  const file: IndexedVersion = {
    id,
    name,
    folder,
    type,
    sizeBytes,
    modifiedMs,
    text,
    file: { node, path },
    revision,
    upload,
    hash,
  }
  return PARTLY_INDEXED.test(upload) ? { ...file, isPartlyIndexed: true } : file
}
