import { hasAnswer, type History, type Operation } from '../../../checks/history.ts'
import { afterwards, type Breach, type ClusterView, type HistoryProperty, inHistory } from '../../../checks/property.ts'
import type { CheckpointInput, CheckpointOutput } from '../client/checkpoint-client.ts'
import { nameOf, operationOf, type SearchInput } from '../client/operations.ts'
import { pieceKey } from '../files/piece.ts'
import { fileKey, type FileVersion, isFileKey, isLater, isOfSystem, latestOf } from '../files/version.ts'
import { searchState } from './search-state.ts'
import { recordsOn } from './stored-versions.ts'
import { isRingHealed } from '../../dht/properties/healed-ring.ts'

/**
 * Client guarantees. Each file has one sequential writer, so at any time it must reflect the last acknowledged write or
 * one that began later.
 */

type Write = Operation<Extract<SearchInput, { readonly isNumbered: boolean }>, object>

function writesByFile(history: History): ReadonlyMap<string, readonly Write[]> {
  const writes = (history as History<SearchInput>).filter(({ input }) => 'isNumbered' in input) as readonly Write[]
  return Map.groupBy(writes, ({ input }) => input.file)
}

/** Returns the writes that a read may see: the last acknowledged by `fromMs` (or null), and later ones. */
function possible(writes: readonly Write[], fromMs: number, untilMs: number): readonly (Write | null)[] {
  let last = writes.length - 1
  while (last >= 0 && !(writes[last]!.outcome === 'ok' && writes[last]!.returnedAtMs <= fromMs)) last--
  const since = writes.filter(
    (write, place) =>
      write.outcome !== 'fail' &&
      write.invokedAtMs < untilMs &&
      // An unnumbered write with an unknown outcome can take effect at any later time.
      (place > last || (write.outcome !== 'ok' && !write.input.isNumbered)),
  )
  return [writes[last] ?? null, ...since]
}

/** The upload that is visible after this write, or null if the file does not exist. */
function shown(write: Write | null): number | null {
  return write?.input.action === 'upload' ? write.id : null
}

function violationOf(
  file: string,
  writes: readonly Write[],
  reader: Operation,
  upload: number | null,
): Breach | undefined {
  const possibly = possible(writes, reader.invokedAtMs, reader.returnedAtMs)
  if (possibly.some((write) => shown(write) === upload)) return undefined
  const [last = null] = possibly
  const found = upload === null ? 'did not find it' : `was shown what operation ${upload} had uploaded`
  if (last === null) return { summary: `nobody had uploaded ${file}, and T1 ${found}`, operations: [reader.id] }
  const did = last.input.action === 'upload' ? 'uploaded' : 'deleted'
  return { summary: `T1 had ${did} ${file}, and T2 ${found}`, operations: [last.id, reader.id] }
}

interface Found {
  readonly files: readonly (readonly [file: string, upload: number])[]
  readonly isWhole: boolean
}

type Search = Extract<SearchInput, { readonly action: 'search' }>

/** Searches hide the system's own records, and the files that their user may not read. */
function isVisible(file: string, { readableOwner }: Search): boolean {
  const name = nameOf(file)
  return !isOfSystem(name) && name.node === (readableOwner ?? name.node)
}

/** The rules that hold even for an answer that is partial or stale. */
function findForbiddenHit(
  search: Operation<Search, Found>,
  files: ReadonlyMap<string, readonly Write[]>,
): Breach | undefined {
  for (const [file, upload] of search.output!.files) {
    const write = files.get(file)?.find((one) => shown(one) === upload)
    if (write === undefined || write.invokedAtMs > search.returnedAtMs)
      return { summary: `T1 was shown a version of ${file} that nobody uploaded`, operations: [search.id] }
    if (write.outcome === 'fail')
      return { summary: `T1 was refused, and T2 was shown its version of ${file}`, operations: [write.id, search.id] }
    if (!isVisible(file, search.input))
      return { summary: `T1 was shown ${file}, which its user may not read`, operations: [search.id] }
  }
  return undefined
}

/** A thorough search, which is the default, shows no deleted or replaced file. A complete one also misses none. */
export const searchesAreTrue: HistoryProperty = inHistory('a search finds the files as they are', (history) => {
  const files = writesByFile(history)
  for (const search of history as History<SearchInput>) {
    if (search.input.action !== 'search' || !hasAnswer(search)) continue
    const found = search.output as Found
    const uploads = new Map(found.files)
    if (uploads.size < found.files.length) return { summary: 'T1 was shown a file twice', operations: [search.id] }
    const forbidden = findForbiddenHit(search as Operation<Search, Found>, files)
    if (forbidden !== undefined) return forbidden
    if (!search.input.isThorough) continue
    for (const [file, writes] of files) {
      if (!isVisible(file, search.input) || (!found.isWhole && !uploads.has(file))) continue
      const violation = violationOf(file, writes, search, uploads.get(file) ?? null)
      if (violation !== undefined) return violation
    }
  }
  return undefined
})

interface Downloaded {
  readonly upload: number | null
  readonly isWhole: boolean
}

/** A download returns the file's current version in full, or nothing if it was deleted. */
export const downloadsAreWhole: HistoryProperty = inHistory(
  'a download gives the file as it is, and whole',
  (history) => {
    const files = writesByFile(history)
    for (const download of history as History<SearchInput>) {
      const { input, output, id } = download
      if (input.action !== 'download' || !hasAnswer(download)) continue
      const { upload, isWhole } = output as Downloaded
      const violation = violationOf(input.file, files.get(input.file) ?? [], download, upload)
      if (violation !== undefined) return violation
      if (!isWhole)
        return { summary: `T1 uploaded ${input.file}, and T2 got only parts of it`, operations: [upload!, id] }
    }
    return undefined
  },
)

/**
 * A checkpoint shows all files at one instant, which is after its request and after the start of every write in it. It
 * must include all writes acknowledged by then, and none that began after it returned.
 */
export const checkpointsAreCuts: HistoryProperty = inHistory(
  'a checkpoint holds the files of one moment',
  (history) => {
    const files = writesByFile(history)
    const writes = new Map([...files.values()].flat().map((write) => [write.id, write]))
    for (const checkpoint of history as History<SearchInput | CheckpointInput>) {
      if (checkpoint.input.action !== 'checkpoint' || !hasAnswer(checkpoint)) continue
      const { files: held, damaged } = checkpoint.output as CheckpointOutput
      const uploads = new Map(held)
      const begunAtMs = held.map(([, upload]) => writes.get(upload)?.invokedAtMs ?? 0)
      const atMs = Math.max(checkpoint.invokedAtMs, ...begunAtMs)
      for (const [file, changes] of files) {
        const violation = violationOf(file, changes, { ...checkpoint, invokedAtMs: atMs }, uploads.get(file) ?? null)
        if (violation !== undefined) return violation
      }
      const unknown = held.find(([file]) => !files.has(file))
      if (unknown !== undefined || damaged.length > 0) {
        const summary = `T1 holds ${unknown?.[0] ?? damaged[0]}, ${unknown ? 'which nobody uploaded' : 'and lacks a part of it'}`
        return { summary, operations: [checkpoint.id] }
      }
    }
    return undefined
  },
)

/** At the end, live nodes hold each file's final version and all its chunks. */
export const filesAreKept: HistoryProperty = afterwards('no acknowledged file is lost', (history, view) => {
  const { latest, keys } = keptIn(view)
  for (const [file, writes] of writesByFile(history)) {
    const kept = latest.get(fileKey(nameOf(file)))
    const upload = kept === undefined || kept.content === null ? null : operationOf(kept.upload)
    const possibly = possible(writes, Infinity, Infinity)
    if (!possibly.some((write) => shown(write) === upload)) {
      const operations = possibly[0] ? [possibly[0].id] : []
      return { summary: `T1 was the last to change ${file}, and in the end it is kept otherwise`, operations }
    }
    const lost = kept?.content?.pieces.find((hash) => !keys.has(pieceKey(kept.upload, hash)))
    if (lost !== undefined) {
      return { summary: `T1 uploaded ${file}, and in the end a piece of it is kept nowhere`, operations: [upload!] }
    }
  }
  return undefined
})

interface Kept {
  readonly latest: ReadonlyMap<string, FileVersion>
  readonly keys: ReadonlySet<string>
}

function keptIn(view: ClusterView): Kept {
  const latest = new Map<string, FileVersion>()
  const keys = new Set<string>()
  for (const node of view.nodes) {
    for (const { key, siblings } of searchState(node)?.storage.items.values() ?? []) {
      keys.add(key)
      const version = isFileKey(key) ? latestOf(recordsOn(node, siblings)) : undefined
      const known = latest.get(key)
      if (version !== undefined && (known === undefined || isLater(version, known))) latest.set(key, version)
    }
  }
  return { latest, keys }
}

/** How long anti-entropy may take to bring a write to the last replica. */
export const MAX_STALENESS_MS = 5_000

/** Once the cluster has recovered, every search must be complete and up to date, even with eventual consistency. */
export function finalSearchesAreComplete(fromMs: number): HistoryProperty {
  const property = afterwards('after the faults, searches are complete and correct at every level', (history, view) => {
    if (!isRingHealed(view)) return undefined
    const files = writesByFile(history)
    for (const search of history as History<SearchInput>) {
      if (!('isFinal' in search.input) || search.invokedAtMs < fromMs) continue
      if (search.outcome === 'fail')
        return {
          summary: 'T1 got no complete answer, although every node was up and reachable',
          operations: [search.id],
        }
      if (!hasAnswer(search)) continue
      const uploads = new Map((search.output as Found).files)
      const invokedAtMs = search.invokedAtMs - (search.input.isThorough ? 0 : MAX_STALENESS_MS)
      for (const [file, writes] of files) {
        if (!isVisible(file, search.input)) continue
        const violation = violationOf(file, writes, { ...search, invokedAtMs }, uploads.get(file) ?? null)
        if (violation !== undefined) return violation
      }
    }
    return undefined
  })
  return { ...property, clientVisible: true }
}
