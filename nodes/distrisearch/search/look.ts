import type { NodeId } from '../../../sim/machine/machine.ts'
import { extended } from '../../../sim/machine/records.ts'
import { sendSyn } from '../../dht/membership/gossip.ts'
import { fullTextIndex, type Hit, passesFilters, type Ranking } from '../../full-text/full-text-index.ts'
import { type FileVersion, fileKey, isFileKey, latestOf, type FileName } from '../files/version.ts'
import type { Arc, Counted, Seen, SubRequest } from '../messages/messages.ts'
import { fileId } from '../files/file-id.ts'
import { isInAny } from '../files/folders.ts'
import type { FoundFile, Search } from '../messages/requests.ts'
import { recordsAfter } from '../state/catalog.ts'
import { isIndexed, described } from '../state/indexing.ts'
import type { SearchNode } from '../state/search-node.ts'
import type { IndexedVersion } from '../state/state.ts'
import { isWithin, keyPrefixOf } from './sections.ts'
import { readItem } from '../../dht/state/long-values.ts'
import { valuesOf, NOTHING } from '../../versions/siblings.ts'
import { hasHandedOver } from './catch-up.ts'
import { countHere } from './counting.ts'
import type { Statistics } from '../../full-text/statistics.ts'
import { plainName } from '../../full-text/words.ts'

/** Handles another node's sub-request. If the views differ, starts a gossip exchange instead of replying. */
export function onLook(node: SearchNode, from: NodeId, request: SubRequest): void {
  const { view, to } = request
  const { dht, ctx } = node
  const { state } = dht
  if (!dht.rules.isSameView(view, state.history.view)) {
    state.tally.refusedViews++
    sendSyn(dht, from)
  } else if (to === state.identity.id) {
    ctx.send(from, replyTo(node, request))
  }
}

export function replyTo(node: SearchNode, request: SubRequest): Seen | Counted {
  const { id, part, view, arcs, search } = request
  if (request.type === 'Count') {
    const counts = countHere(node, arcs, search)
    return { type: 'Counted', id, part, view, counts, isWhole: knowsAll(node, arcs, search) }
  }
  const hits = findHere(node, arcs, search, request.type === 'Rank' ? request.statistics : undefined)
  const seen: Seen = { type: 'Seen', id, part, view, hits, isWhole: knowsAll(node, arcs, search) }
  return hasUnsearchedText(node, arcs, search, hits) ? { ...seen, hasUnsearchedText: true } : seen
}

/** Whether a file that passes the search's filters, and is not among its hits, has text that is not indexed. */
function hasUnsearchedText(
  { state }: SearchNode,
  arcs: readonly Arc[],
  search: Search,
  hits: readonly FoundFile[],
): boolean {
  const { folder: _folder, ...filters } = search
  if (search.words.trim() === '') return false
  const found = new Set(hits.map(({ upload }) => upload))
  for (const version of state.files.values()) {
    if (version.isPartlyIndexed !== true || found.has(version.upload)) continue
    const isInArcs = arcs.some((arc) => isWithin(version.id, arc))
    if (isInArcs && isInFolders(version.file, search) && passesFilters(version, filters)) return true
  }
  return false
}

function isInFolders(file: FileName, { within, folder, folderAlias }: Search): boolean {
  const isReadable = within === undefined || isInAny(within, file)
  return isReadable && (folder === undefined || isBelow(file, folder, folderAlias))
}

/** Whether this node's results for these arcs are complete, so that a missing hit means there is no such file. */
export function knowsAll(node: SearchNode, arcs: readonly Arc[], search: Search): boolean {
  const { uploads, isThorough } = search
  if (hasHandedOver(node.state, arcs, keyPrefixOf(search))) return false
  // A thorough search asks a quorum, which tolerates a replica that is behind.
  if (isThorough !== true && !node.rules.isUpToDate(node, arcs)) return false
  return isIndexed(node) && !(uploads !== undefined && hasLostFile(node))
}

function findHere(
  node: SearchNode,
  arcs: readonly Arc[],
  search: Search,
  statistics: Statistics | undefined,
): readonly FoundFile[] {
  if (search.trace !== undefined) node.ctx.note('looks', { trace: search.trace })
  const isIncluded = (id: string): boolean => arcs.some((arc) => isWithin(id, arc))
  if (search.list !== undefined) return listed(node, search, isIncluded)
  const { files } = node.state
  // Ties must be cut at the limit in the order in which the hits of all members are merged.
  const sortKeyOf = (id: string): string => fileKey(files.get(id)!.file)
  return find(files, search, { sortKeyOf, statistics }, isIncluded)
}

function listed(
  { state, dht }: SearchNode,
  { list, limit }: Search,
  isIncluded: (id: string) => boolean,
): readonly FoundFile[] {
  const { keyPrefix, afterKey } = list!
  const found: FoundFile[] = []
  for (const id of recordsAfter(state.catalog, keyPrefix, afterKey).filter(isIncluded)) {
    const version = state.files.has(id) ? undefined : latestOf(valuesOf(readItem(dht, id) ?? NOTHING))
    const file = version === undefined ? state.files.get(id) : described(id, version)
    if (file !== undefined && found.push(unranked(file)) === limit) break
  }
  return found
}

/** The upload cleanup deletes chunks that have no file, so a corrupt file record must make the result incomplete. */
function hasLostFile({ state }: SearchNode): boolean {
  const { index, items } = state.storage
  return index.lost.values().some((position) => isFileKey(items.get(position)!.key))
}

/** Updates a hit to the file's latest version. Returns undefined if that version no longer matches. */
export function updated(
  hit: FoundFile,
  version: FileVersion,
  search: Search,
  statistics?: Statistics,
): FoundFile | undefined {
  if (version.upload === hit.upload) return hit
  const file = described(fileKey(version), version)
  if (file === undefined) return undefined
  if (search.list !== undefined) return unranked(file)
  const [found] = find(new Map([[file.id, file]]), search, { statistics })
  if (statistics !== undefined) return found
  // Keep the old score, because one from a single-file index is not comparable.
  return found === undefined ? undefined : { ...found, score: hit.score }
}

function find(
  files: Map<string, IndexedVersion>,
  search: Search,
  ranking: Ranking,
  isIncluded?: (id: string) => boolean,
): readonly FoundFile[] {
  const {
    type: _type,
    isThorough: _isThorough,
    trace: _trace,
    uploads,
    fileId: wantedId,
    folder: _folder,
    ...request
  } = search
  if (uploads !== undefined) return ofUploads(files, uploads, isIncluded)
  const isShown = (id: string): boolean => isIncluded?.(id) !== false && isInFolders(files.get(id)!.file, search)
  if (wantedId !== undefined)
    return [...files.values()].filter((file) => cachedFileId(file) === wantedId && isShown(file.id)).map(unranked)
  return fullTextIndex(files)
    .search(request, isShown, ranking)
    .hits.map((hit) => shown(files.get(hit.id)!, hit))
}

/** A search by id would otherwise hash the name of every file. */
const fileIds = new WeakMap<IndexedVersion, string>()

function cachedFileId(version: IndexedVersion): string {
  if (!fileIds.has(version)) fileIds.set(version, fileId(version.file, version.hash))
  return fileIds.get(version)!
}

/** The filter ignores case and accents, like the words of a search, and spaces around a name. */
function comparedNames(path: string): readonly string[] {
  return plainName(path)
    .split('/')
    .map((name) => name.trim())
}

function isBelow({ node, path }: FileName, folder: string, alias = folder): boolean {
  const [names, aliases, parents] = [comparedNames(folder), comparedNames(alias), comparedNames(path).slice(0, -1)]
  const matches = (parts: readonly string[]): boolean =>
    names.every((name, depth) => parts[depth] === name || parts[depth] === aliases[depth])
  return folder === '' || matches(parents) || matches([...comparedNames(node), ...parents])
}

function ofUploads(
  files: ReadonlyMap<string, IndexedVersion>,
  uploads: readonly string[],
  isIncluded: (id: string) => boolean = () => true,
): readonly FoundFile[] {
  const wanted = new Set(uploads)
  const found = files.values().filter(({ id, upload }) => wanted.has(upload) && isIncluded(id))
  return Array.from(found, unranked)
}

function unranked(file: IndexedVersion): FoundFile {
  return shown(file, { ...file, snippet: '', marked: [], score: 0 })
}

function shown({ file, revision, upload, hash }: IndexedVersion, hit: Hit): FoundFile {
  const { type, sizeBytes, modifiedMs, snippet, marked, score } = hit
  return extended(file, { revision, upload, hash, type, sizeBytes, modifiedMs, snippet, marked, score })
}
