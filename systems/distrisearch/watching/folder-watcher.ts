import type { Stats } from 'node:fs'
import { lstat, realpath, stat } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { unlessMissing } from '../files/reading.ts'
import { Disks, isMountPoint, listMountPoints, placeOf, type Places } from './disks.ts'
import { FolderHints } from './folder-hints.ts'
import { listFolder, listingsOf, type Listing } from './folder-listing.ts'
import type { Secret } from './private-files.ts'
import { isPrivateFolder, privateEntriesAt } from './private-folders.ts'
import { fileOf, isSameVersion, readWatchedFile, type WatchedFile } from './watched-file.ts'

export type FileChange =
  | { readonly kind: 'added' | 'changed'; readonly file: WatchedFile }
  /** Includes renames. If the new path is noticed first, a move is reported as `added` and `deleted` instead. */
  | { readonly kind: 'moved'; readonly file: WatchedFile; readonly from: string }
  /** A file is gone or, with `secret`, still exists but must not be stored. */
  | { readonly kind: 'deleted'; readonly path: string; readonly secret?: Secret }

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
  /** The last places that `onPlaces` received before the restart. */
  readonly knownPlaces?: Places
  /** Must make the places durable. If it throws, the watcher stops. */
  readonly onPlaces?: (places: Places) => void
  /** The text of the cluster key. No file that contains it is reported. */
  readonly ownKey?: string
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
/** Short scans take at most a quarter of the time, however busy the folder is. */
const SHARE_OF_TIME = 4
/** A scan can last as long as an import or an outage, which must not delay the changes after it. */
const MAX_PAUSE_MS = 2000

const DENIED = 'Skipped: permission denied.'
const REASONS: Readonly<Record<string, string>> = {
  ENOENT: 'The folder is missing. Its files stay in the cluster until it is back.',
  EACCES: DENIED,
  EPERM: DENIED,
}
const REPLACED =
  'This is a different folder with none of the known files. Is its disk mounted? The known files stay in the cluster.'
const UNMOUNTED = 'The disk that was mounted here is away. Its files stay in the cluster.'
const NO_WATCH = 'The system limit on file watches is reached, so changes are only noticed by the periodic scan.'
const PRIVATE = 'Skipped: keys, and the files in which Petrel keeps a cluster, are never stored.'
const INVALID_NAME = 'Skipped: the name is not valid UTF-8. Rename it, for example with convmv.'

const DEFAULTS = { quietMs: 2000, longestWaitMs: 60_000, scanEveryMs: 300_000 }

/** Watches a folder recursively and reports file changes until it is closed. */
export class FolderWatcher {
  /** Resolves once the initial scan has been reported, except for files that are still being written. */
  readonly scanned: Promise<void>
  /** Resolves once the watcher is closed, and rejects if an error has stopped it. */
  readonly ended: Promise<void>
  private readonly options: FolderWatcherOptions & typeof DEFAULTS
  private readonly disks: Disks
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
  /** The watched folder's path without links. */
  private realFolder: string
  private mountPoints: ReadonlySet<string> = new Set()
  /** The device and inode of each folder at its last scan. */
  private readonly folderPlaces = new Map<string, string>()
  /** The disks that were reported as absent, with the message. */
  private absentDisks: ReadonlyMap<string, string> = new Map()
  /** Missing files that are not deleted because their disk is away. */
  private readonly held = new Set<string>()
  /** The files and folders that are left out because of their names. */
  private readonly privatePaths = new Set<string>()
  /** The files that are left out because of their content, with the versions that were read. */
  private readonly secrets = new Map<string, WatchedFile>()
  /** The files that `recheck` has received since the last scan began. */
  private readonly doubted = new Map<string, WatchedFile>()
  private readonly closing = new AbortController()

  constructor(options: FolderWatcherOptions) {
    this.options = { ...DEFAULTS, ...options }
    this.realFolder = options.folder
    this.disks = new Disks(options.folder, options.knownPlaces ?? {}, (places) => options.onPlaces?.(places))
    this.files = new Map(Array.from(options.known ?? [], (file) => [file.path, file]))
    this.listings = listingsOf(this.files.keys())
    this.scanned = this.initialScan()
    this.ended = this.scanned.then(() => this.poll())
  }

  /** The problems that have been reported and still exist. */
  currentProblems(): readonly WatchProblem[] {
    return Array.from([...this.absentDisks, ...this.problems], ([path, message]) => ({ path, message }))
  }

  /** Takes this as what is stored at its path, and reports the file there as changed or deleted. */
  recheck(stored: WatchedFile): void {
    const { stamp: _stamp, ...unstamped } = stored
    this.doubted.set(stored.path, unstamped)
  }

  /** Stops watching. Nothing is reported afterwards. An error that has stopped the watcher is left to `ended`. */
  async close(): Promise<void> {
    this.closing.abort()
    await Promise.allSettled([this.ended])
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
      const restMs = Math.min(MAX_PAUSE_MS, busyMs * (SHARE_OF_TIME - 1))
      await this.pause(Math.max(POLL_INTERVAL_MS, restMs))
      const startedMs = performance.now()
      if (!this.isClosing) await this.scan()
      busyMs = performance.now() - startedMs
    }
  }

  private async scan(): Promise<void> {
    this.takeDoubted()
    if (await this.disks.refresh()) this.releaseHeld()
    const isFull = performance.now() >= this.nextScanMs
    const folders = new Set([...(isFull ? [''] : []), ...this.hints.take(), ...this.unsettled])
    this.unsettled.clear()
    if (folders.size > 0) this.mountPoints = await listMountPoints()
    if (isFull) {
      // The scan reports a folder that is missing or fails.
      this.realFolder = await realpath(this.options.folder).catch(() => this.realFolder)
      await this.checkDisks()
      this.nextScanMs = performance.now() + this.options.scanEveryMs
    }
    const longMissing = this.missing
    this.missing = new Set()
    const paths = await this.listFiles(folders, isFull)
    const missing = [...longMissing, ...this.missing].flatMap((path) => this.files.get(path) ?? [])
    const present = new Set(paths)
    const movable = missing.filter((file) => !present.has(file.path) && !this.disks.isAway(file))
    const moved = new Map(movable.map(({ contentHash, path }) => [contentHash, path]))
    for (let from = 0; from < paths.length; from += CONCURRENT_READS) {
      const some = paths.slice(from, from + CONCURRENT_READS)
      const versions = await Promise.all(some.map((path) => this.newVersionOf(path)))
      for (const [index, version] of versions.entries()) {
        if (typeof version === 'string') await this.reportSecret(some[index]!, version)
        else if (version !== undefined) await this.reportFile(version, moved)
      }
    }
    for (const path of longMissing) if (this.files.has(path)) await this.reportDeleted(path)
  }

  private takeDoubted(): void {
    for (const [path, stored] of this.doubted) {
      this.files.set(path, stored)
      this.missing.add(path)
      this.nextScanMs = 0
    }
    this.doubted.clear()
  }

  /** Returns the files in these folders and in their unread subfolders. With `isFull`, it includes all subfolders. */
  private async listFiles(folders: Set<string>, isFull: boolean): Promise<readonly string[]> {
    const paths: string[] = []
    // Subfolders are added to the set during the iteration.
    for (const folder of folders) {
      if (this.isClosing) return []
      if (folder !== '' && this.isPrivate(folder)) continue
      for (const name of await this.scanFolder(folder)) {
        const path = folder + name
        if (!name.endsWith('/')) paths.push(path)
        else if (isFull || this.isUnread(path)) folders.add(path)
      }
    }
    // A folder can be scanned before the parent that shows it to be private.
    return paths.filter((path) => !this.isPrivate(path))
  }

  /** A folder that may not be read cannot be watched either, so only its parent gets the hint that this has changed. */
  private isUnread(folder: string): boolean {
    return !this.folderPlaces.has(folder) || this.problems.get(folder) === DENIED
  }

  private async scanFolder(folder: string): Promise<Listing> {
    const absolutePath = resolve(this.realFolder, folder)
    try {
      // A folder that was replaced by a link is gone, like any other link.
      if ((await realpath(absolutePath)) !== absolutePath) return this.loseFolder(folder)
      await this.notePlace(folder, absolutePath)
      const isWatched = this.hints.watch(folder, absolutePath)
      const listing = this.withoutPrivate(folder, absolutePath, await listFolder(absolutePath))

      for (const name of this.listings.get(folder) ?? []) if (!listing.has(name)) this.markMissing(folder + name)
      this.listings.set(folder, listing)
      if (isWatched) this.problems.delete(folder)
      else this.reportProblem(folder, NO_WATCH)
      for (const path of this.privatePaths) if (parentOf(path) === folder) this.reportProblem(path, PRIVATE)
      return listing
    } catch (error) {
      const { code = '' } = error as NodeJS.ErrnoException
      const isGone = folder !== '' && (code === 'ENOENT' || code === 'ENOTDIR')
      if (isGone && !folder.includes('\ufffd')) return this.loseFolder(folder)
      if (isGone) this.reportProblem(folder, INVALID_NAME)
      else this.reportError(folder, error)
      // The watched folder may be on a disk that comes back.
      if (folder === '') this.nextScanMs = 0
      else if (!isGone) this.retryUnlessDenied(folder, code)
      return new Set()
    }
  }

  /** The parent's listing may still have the name, because the folder can be back before that is read. */
  private loseFolder(folder: string): Listing {
    if (folder === '') this.nextScanMs = 0
    else {
      this.markMissing(folder)
      this.unsettled.add(parentOf(folder))
    }
    return new Set()
  }

  /** A change of permissions causes a hint, but the end of an I/O error does not. */
  private retryUnlessDenied(folder: string, code: string): void {
    if (code !== 'EACCES' && code !== 'EPERM') this.unsettled.add(folder)
  }

  private async notePlace(folder: string, absolutePath: string): Promise<void> {
    const place = placeOf(await stat(absolutePath))
    // Another folder has taken the name. Its subfolders have caused no hints.
    if ((this.folderPlaces.get(folder) ?? place) !== place) this.nextScanMs = 0
    if (folder !== '' && (await isMountPoint(absolutePath, this.mountPoints))) this.disks.addMountPoint(folder, place)
    this.folderPlaces.set(folder, place)
  }

  private withoutPrivate(folder: string, absolutePath: string, listing: Listing): Listing {
    const isAllPrivate = folder === '' && isPrivateFolder(absolutePath)
    const names = isAllPrivate ? listing : privateEntriesAt(absolutePath, listing)
    for (const path of this.privatePaths) {
      if (parentOf(path) !== folder || names.has(path.slice(folder.length))) continue
      this.privatePaths.delete(path)
      this.problems.delete(path)
    }
    for (const name of names) this.privatePaths.add(folder + name)
    // Whether this folder is a cluster's configuration shows only in its parent.
    if (folder.endsWith('configuration/')) this.unsettled.add(parentOf(folder))
    return new Set([...listing].filter((name) => !names.has(name)))
  }

  private isPrivate(path: string): boolean {
    for (let part = path; part !== ''; part = parentOf(part)) if (this.privatePaths.has(part)) return true
    return false
  }

  /** Another folder in the place of a disk, such as a bare mount point, takes over only if it has one of the known files. */
  private async checkDisks(): Promise<void> {
    const absent = new Map<string, string>()
    for (const folder of this.disks.folders) {
      if (!this.disks.isAbsent(folder) || (folder === '' && this.disks.isMissing(folder))) continue
      if (await this.hasKnownFile(folder)) {
        const absolutePath = resolve(this.realFolder, folder)
        const isMounted = await unlessMissing(isMountPoint(absolutePath, this.mountPoints))
        this.disks.accept(folder, isMounted === true)
        this.releaseHeld()
      } else absent.set(folder, folder === '' ? REPLACED : UNMOUNTED)
    }
    for (const [path, message] of absent) if (!this.absentDisks.has(path)) this.options.onProblem({ path, message })
    this.absentDisks = absent
  }

  /** A disk has come or gone, so everything is looked at again. */
  private releaseHeld(): void {
    for (const path of this.held) this.missing.add(path)
    this.held.clear()
    this.nextScanMs = 0
  }

  private async hasKnownFile(folder: string): Promise<boolean> {
    const earlier = [...this.files.values()].filter((file) => file.path.startsWith(folder) && this.disks.isAway(file))
    for (const { path, sizeBytes, contentHash } of earlier) {
      // Skip empty files, because a matching empty file does not show that this is the same folder.
      if (sizeBytes === 0) continue
      // A file that cannot be read shows nothing either, so the known files stay.
      const found = await readWatchedFile(path, join(this.realFolder, path)).catch(() => undefined)
      if (typeof found === 'object' && found.contentHash === contentHash) return true
    }
    return earlier.length === 0
  }

  /** Marks a file, or everything in a folder, as missing. */
  private markMissing(place: string): void {
    this.problems.delete(place)
    this.secrets.delete(place)
    if (!place.endsWith('/')) {
      if (this.files.has(place)) this.missing.add(place)
      return
    }
    for (const path of this.files.keys()) if (path.startsWith(place)) this.missing.add(path)
    for (const path of this.problems.keys()) if (path.startsWith(place)) this.problems.delete(path)
    for (const folder of this.listings.keys()) {
      if (!folder.startsWith(place)) continue
      this.listings.delete(folder)
      this.folderPlaces.delete(folder)
      this.hints.forget(folder)
    }
    for (const path of this.secrets.keys()) if (path.startsWith(place)) this.secrets.delete(path)
    for (const path of this.privatePaths) if (path !== place && path.startsWith(place)) this.privatePaths.delete(path)
  }

  /** Reads a file. Undefined if it is unchanged, still being written, or unreadable. */
  private async newVersionOf(path: string): Promise<WatchedFile | Secret | undefined> {
    if (this.isClosing) return undefined
    const absolutePath = join(this.realFolder, path)
    try {
      const known = this.files.get(path)
      const stats = await lstat(absolutePath)
      const secret = this.secrets.get(path)
      if (known === undefined && secret !== undefined && isSameVersion(secret, stats)) return undefined
      const isUnchanged = known !== undefined && isSameVersion(known, stats)
      if (isUnchanged) this.problems.delete(path)
      if (isUnchanged || this.mustWait(path, stats)) return undefined
      const file = await readWatchedFile(path, absolutePath, this.options.ownKey)
      if (typeof file === 'string') {
        this.secrets.set(path, fileOf(path, stats, ''))
        return file
      }
      const later = await lstat(absolutePath)
      if (!isSameVersion(file, later) && this.mustWait(path, later)) return undefined
      this.growing.delete(path)
      this.problems.delete(path)
      return { ...file, place: this.disks.placeOf(path) }
    } catch (error) {
      // If the file is gone, its folder has changed and will be scanned again.
      const { code = '' } = error as NodeJS.ErrnoException
      if (code !== 'ENOENT') {
        this.reportError(path, error)
        this.retryUnlessDenied(parentOf(path), code)
      } else if (path.includes('\ufffd')) this.reportProblem(path, INVALID_NAME)
      return undefined
    }
  }

  private async reportSecret(path: string, secret: Secret): Promise<void> {
    if (this.files.has(path)) await this.report({ kind: 'deleted', path, secret })
    this.reportProblem(path, PRIVATE)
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
    this.unsettled.add(parentOf(path))
    return true
  }

  private async reportDeleted(path: string): Promise<void> {
    if (this.isPrivate(path)) return this.report({ kind: 'deleted', path })
    try {
      if (await isPlainFile(join(this.realFolder, path))) return
    } catch (error) {
      // An I/O error does not mean that the file was deleted.
      this.missing.add(path)
      return this.reportError(path, error)
    }
    // The disk may have gone during a long scan.
    if (await this.disks.hasChangedAround(path)) this.missing.add(path)
    else if (this.disks.isAway(this.files.get(path)!)) this.held.add(path)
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
      this.unsettled.add(parentOf(path))
      await this.pause(RETRY_AFTER_MS)
      return
    }
    if (!this.privatePaths.has(path)) this.problems.delete(path)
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

/** The folder that holds a file or folder, with a trailing slash. */
function parentOf(path: string): string {
  return path.slice(0, path.slice(0, -1).lastIndexOf('/') + 1)
}

/** Whether there is a file at this path, and no link on the way to it. */
async function isPlainFile(absolutePath: string): Promise<boolean> {
  const stats = await unlessMissing(lstat(absolutePath))
  return stats?.isFile() === true && (await unlessMissing(realpath(absolutePath))) === absolutePath
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
