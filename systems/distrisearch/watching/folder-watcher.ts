import type { Stats } from 'node:fs'
import { lstat, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { FolderHints } from './folder-hints.ts'
import { listFolder, listingsOf, type Listing } from './folder-listing.ts'
import { isSameVersion, readWatchedFile, type WatchedFile } from './watched-file.ts'

export type FileChange =
  | { readonly kind: 'added' | 'changed'; readonly file: WatchedFile }
  /** Includes renames. If the new path is noticed first, a move is reported as `added` and `deleted` instead. */
  | { readonly kind: 'moved'; readonly file: WatchedFile; readonly from: string }
  | { readonly kind: 'deleted'; readonly path: string }

/** A path that cannot be watched or read, and the reason. */
export interface WatchProblem {
  /** Relative to the watched folder, which itself is ''. Folders have a trailing slash. */
  readonly path: string
  readonly message: string
}

export interface FolderWatcherOptions {
  readonly folder: string
  /** The files reported before a restart, so that only changes are reported now. */
  readonly known?: Iterable<WatchedFile>
  /** The `place` of the watcher that reported those files. */
  readonly knownPlace?: string
  /** Receives one change at a time. If it throws, the change is reported again. */
  readonly onChange: (change: FileChange) => void | Promise<void>
  /** Receives each problem once, until it changes. */
  readonly onProblem: (problem: WatchProblem) => void
  /** How long a file must be unmodified before it is reported. Default: 2 seconds. */
  readonly quietMs?: number
  /** How often a file that keeps changing is reported anyway. Default: 1 minute. */
  readonly longestWaitMs?: number
  /** The interval between full scans, which catch missed events. Default: 5 minutes. */
  readonly scanEveryMs?: number
}

const POLL_INTERVAL_MS = 250
/** Files are read concurrently, because disk latency dominates. */
const CONCURRENT_READS = 16
/** The pause after `onChange` has failed. */
const RETRY_AFTER_MS = 1000
/** Scanning takes at most a quarter of the time, however busy the folder is. */
const SHARE_OF_TIME = 4

const REASONS: Readonly<Record<string, string>> = {
  ENOENT: 'The folder is missing. Its files stay in the cluster until it is back.',
  EACCES: 'Skipped: permission denied.',
  EPERM: 'Skipped: permission denied.',
}
const REPLACED =
  'This is a different folder with none of the known files. Is its disk mounted? The known files stay in the cluster.'
const INVALID_NAME = 'Skipped: the name is not valid UTF-8. Rename it, for example with convmv.'

/** Watches a folder recursively and reports file changes until it is closed. */
export class FolderWatcher {
  /** Resolves once the initial scan has been reported, except for files that are still being written. */
  readonly scanned: Promise<void>
  private readonly options: Required<Omit<FolderWatcherOptions, 'knownPlace'>>
  private lastPlace: string | undefined
  private readonly files: Map<string, WatchedFile>
  /** Keyed by folder path with a trailing slash. The watched folder is ''. */
  private readonly listings: Map<string, Listing>
  private readonly hints = new FolderHints()
  private readonly problems = new Map<string, string>()
  /** When each file was first seen being written. */
  private readonly growing = new Map<string, number>()
  /** Folders to scan again. */
  private readonly unsettled = new Set<string>()
  /**
   * Files that have disappeared. They are not reported at once, because editors may briefly remove a file while saving.
   */
  private missing = new Set<string>()
  private nextScanMs = 0
  /** The folder that is at the watched path now, which differs from `lastPlace` while the disk is away. */
  private currentPlace: string | undefined
  /** Missing files that are not deleted because their disk is away. */
  private readonly held = new Set<string>()
  private readonly closing = new AbortController()
  private readonly running: Promise<void>

  constructor(options: FolderWatcherOptions) {
    this.options = { known: [], quietMs: 2000, longestWaitMs: 60_000, scanEveryMs: 300_000, ...options }
    this.lastPlace = options.knownPlace
    this.files = new Map(Array.from(this.options.known, (file) => [file.path, file]))
    this.listings = listingsOf(this.files.keys())
    this.scanned = this.initialScan()
    this.running = this.scanned.then(() => this.poll())
  }

  /**
   * The folder's device and inode. They distinguish it from another folder at the same path, such as an empty mount
   * point.
   */
  get place(): string | undefined {
    return this.lastPlace
  }

  /** The problems that have been reported and still exist. */
  currentProblems(): readonly WatchProblem[] {
    return Array.from(this.problems, ([path, message]) => ({ path, message }))
  }

  /** Stops watching. Nothing is reported afterwards. */
  async close(): Promise<void> {
    this.closing.abort()
    await this.running
    this.hints.close()
  }

  private get isClosing(): boolean {
    return this.closing.signal.aborted
  }

  /** The initial scan. Deletions need a second pass to be confirmed. */
  private async initialScan(): Promise<void> {
    await this.scan()
    if (this.missing.size === 0) return
    await this.pause(POLL_INTERVAL_MS)
    if (!this.isClosing) await this.scan()
  }

  private async poll(): Promise<void> {
    let busyMs = 0
    while (!this.isClosing) {
      await this.pause(Math.max(POLL_INTERVAL_MS, busyMs * (SHARE_OF_TIME - 1)))
      const startedMs = performance.now()
      if (!this.isClosing) await this.scan()
      busyMs = performance.now() - startedMs
    }
  }

  private async scan(): Promise<void> {
    await this.checkPlace()
    const isScan = performance.now() >= this.nextScanMs
    const folders = new Set([...this.hints.take(), ...this.unsettled])
    if (isScan) {
      this.nextScanMs = performance.now() + this.options.scanEveryMs
      folders.add('')
    }
    this.unsettled.clear()
    const longMissing = this.missing
    this.missing = new Set()
    const paths: string[] = []
    // Subfolders are added to the set during the iteration.
    for (const folder of folders) {
      if (this.isClosing) return
      for (const name of await this.scanFolder(folder)) {
        const path = folder + name
        if (!name.endsWith('/')) paths.push(path)
        else if (isScan || !this.listings.has(path)) folders.add(path)
      }
    }
    const missing = [...longMissing, ...this.missing].filter((path) => this.files.has(path) && !this.isAway(path))
    const moved = new Map(missing.map((path) => [this.files.get(path)!.contentHash, path]))
    for (let from = 0; from < paths.length; from += CONCURRENT_READS) {
      const files = await Promise.all(paths.slice(from, from + CONCURRENT_READS).map((path) => this.newVersionOf(path)))
      for (const file of files) if (file !== undefined) await this.reportFile(file, moved)
    }
    for (const path of longMissing) if (this.files.has(path)) await this.reportDeleted(path)
  }

  private async scanFolder(folder: string): Promise<Listing> {
    const absolutePath = join(this.options.folder, folder)
    try {
      const { ino } = await stat(absolutePath)
      const isWatched = this.hints.watch(folder, absolutePath, ino)
      const listing = await listFolder(absolutePath)

      for (const name of this.listings.get(folder) ?? []) if (!listing.has(name)) this.markMissing(folder + name)
      this.listings.set(folder, listing)
      if (folder === '' && this.currentPlace !== this.lastPlace) this.reportProblem('', REPLACED)
      else if (isWatched) this.problems.delete(folder)
      else
        this.reportProblem(
          folder,
          'The system limit on file watches is reached, so changes are only noticed by the periodic scan.',
        )
      return listing
    } catch (error) {
      // A deleted subfolder is handled by its parent's listing. The watched folder may be on a disk that comes back.
      if (folder === '' || (error as NodeJS.ErrnoException).code !== 'ENOENT') this.reportError(folder, error)
      else if (folder.includes('\ufffd')) this.reportProblem(folder, INVALID_NAME)
      if (folder === '') this.nextScanMs = 0
      return new Set()
    }
  }

  /** Another folder at the watched path, such as a bare mount point, takes over only if it has one of the known files. */
  private async checkPlace(): Promise<void> {
    const place = await this.placeNow()
    if (place !== this.currentPlace) this.nextScanMs = 0
    this.currentPlace = place
    if (place === undefined || performance.now() < this.nextScanMs) return
    if (place !== this.lastPlace && !(await this.hasKnownFile())) return
    this.lastPlace = place
    for (const path of this.held) this.missing.add(path)
    this.held.clear()
  }

  private placeNow(): Promise<string | undefined> {
    return stat(this.options.folder).then(
      ({ dev, ino }) => `${dev}:${ino}`,
      () => undefined,
    )
  }

  private async hasKnownFile(): Promise<boolean> {
    const earlier = [...this.files.values()].filter(({ path }) => this.isAway(path))
    for (const { path, sizeBytes, contentHash } of earlier) {
      // Skip empty files, because a matching empty file does not show that this is the same folder.
      const found =
        sizeBytes === 0
          ? undefined
          : await readWatchedFile(path, join(this.options.folder, path)).catch(() => undefined)
      if (found?.contentHash === contentHash) return true
    }
    return earlier.length === 0
  }

  private isAway(path: string): boolean {
    const place = this.currentPlace
    return place === undefined || (place !== this.lastPlace && place !== this.files.get(path)?.place)
  }

  /** Marks a file, or everything in a folder, as missing. */
  private markMissing(place: string): void {
    this.problems.delete(place)
    if (!place.endsWith('/')) {
      if (this.files.has(place)) this.missing.add(place)
      return
    }
    for (const path of this.files.keys()) if (path.startsWith(place)) this.missing.add(path)
    for (const path of this.problems.keys()) if (path.startsWith(place)) this.problems.delete(path)
    for (const folder of this.listings.keys()) {
      if (!folder.startsWith(place)) continue
      this.listings.delete(folder)
      this.hints.forget(folder)
    }
  }

  /** Reads a file. Undefined if it is unchanged, still being written, or unreadable. */
  private async newVersionOf(path: string): Promise<WatchedFile | undefined> {
    if (this.isClosing) return undefined
    const absolutePath = join(this.options.folder, path)
    try {
      const known = this.files.get(path)
      const stats = await lstat(absolutePath)
      const isUnchanged = known !== undefined && isSameVersion(known, stats)
      if (isUnchanged) this.problems.delete(path)
      if (isUnchanged || this.mustWait(path, stats)) return undefined
      const file = await readWatchedFile(path, absolutePath)
      const later = await lstat(absolutePath)
      if (!isSameVersion(file, later) && this.mustWait(path, later)) return undefined
      this.growing.delete(path)
      this.problems.delete(path)
      return { ...file, place: this.currentPlace }
    } catch (error) {
      // If the file is gone, its folder has changed and will be scanned again.
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') this.reportError(path, error)
      else if (path.includes('\ufffd')) this.reportProblem(path, INVALID_NAME)
      return undefined
    }
  }

  /** @param moved the paths of missing files, by content hash */
  private async reportFile(file: WatchedFile, moved: Map<string, string>): Promise<void> {
    const isKnown = this.files.has(file.path)
    const from = isKnown ? undefined : moved.get(file.contentHash)
    if (from === undefined) return this.report({ kind: isKnown ? 'changed' : 'added', file })
    moved.delete(file.contentHash)
    await this.report({ kind: 'moved', file, from })
  }

  private mustWait(path: string, { mtimeMs }: Stats): boolean {
    const now = Date.now()
    const since = this.growing.get(path) ?? now
    // The modification time can be in the future, through rounding or a wrong clock.
    const isQuiet = Math.abs(now - mtimeMs) >= this.options.quietMs
    if (isQuiet || now - since >= this.options.longestWaitMs) return false
    this.growing.set(path, since)
    this.unsettled.add(folderOf(path))
    return true
  }

  private async reportDeleted(path: string): Promise<void> {
    try {
      if ((await lstat(join(this.options.folder, path))).isFile()) return
    } catch (error) {
      const { code = '' } = error as NodeJS.ErrnoException
      // An I/O error does not mean that the file was deleted.
      if (code !== 'ENOENT' && code !== 'ENOTDIR') return this.reportError(path, error)
    }
    // The disk may have gone during a long scan.
    if ((await this.placeNow()) !== this.currentPlace) this.missing.add(path)
    else if (this.isAway(path)) this.held.add(path)
    else await this.report({ kind: 'deleted', path })
  }

  private async report(change: FileChange): Promise<void> {
    if (this.isClosing) return
    const path = change.kind === 'deleted' ? change.path : change.file.path
    try {
      await this.options.onChange(change)
    } catch (error) {
      this.reportProblem(path, `The change could not be stored and will be retried: ${messageOf(error)}.`)
      if (change.kind === 'deleted') this.missing.add(path)
      else this.unsettled.add(folderOf(path))
      await this.pause(RETRY_AFTER_MS)
      return
    }
    this.problems.delete(path)
    if (change.kind === 'moved') this.files.delete(change.from)
    if (change.kind === 'deleted') this.files.delete(path)
    else this.files.set(path, change.file)
  }

  private async pause(ms: number): Promise<void> {
    await setTimeout(ms, undefined, { signal: this.closing.signal }).catch(() => undefined)
  }

  private reportError(path: string, error: unknown): void {
    const { code = '' } = error as NodeJS.ErrnoException
    this.reportProblem(path, REASONS[code] ?? `Skipped: ${messageOf(error)}.`)
  }

  private reportProblem(path: string, message: string): void {
    if (this.problems.get(path) === message) return
    this.problems.set(path, message)
    this.options.onProblem({ path, message })
  }
}

function folderOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/') + 1)
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
