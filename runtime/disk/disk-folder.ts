import {
  closeSync,
  fdatasync,
  fstatSync,
  ftruncateSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  renameSync,
  rmSync,
  statSync,
} from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { DiskError } from '../../sim/machine/machine.ts'
import { writeAt } from './append-whole.ts'
import type { DiskOperation } from './disk-queue.ts'
import { syncFolder, syncWayTo } from './durable.ts'
import { FilePlaces } from './file-places.ts'
import { makeFolder } from './make-folder.ts'
import { pathExists } from './io-error.ts'

const EMPTY = new Uint8Array(0)
/** The most that Node can read at once. A larger file could not be recovered after a restart. */
const MAX_FILE_BYTES = 2 ** 31 - 1
/** A node can have thousands of files, but a process may be limited to a few hundred descriptors. */
const MAX_OPEN_FILES = 64

interface OpenFile {
  readonly fd: number
  length: number
  /** The length of the prefix that has been synced. */
  durableLength: number
}

/** File operations within one directory, with tracking of unsynced changes. Errors are {@link DiskError}s. */
export class DiskFolder {
  private readonly folder: string
  private readonly places: FilePlaces
  /** Open files, least recently used first. */
  private readonly open = new Map<string, OpenFile>()
  /** The files with unsynced writes, and the directories with unsynced entries. */
  private readonly dirty = new Set<string>()
  private readonly dirtyFolders = new Set<string>()
  /** Directories that are durable or will be after the next sync. Directories are never removed. */
  private readonly knownFolders = new Set<string>()
  private onlyAppends = true
  /** Whether the ancestors of the root directory have been synced. */
  private isWayDurable = false
  /** Set if a failed write could not be rolled back, which leaves the file's contents unknown. */
  private damage: DiskError | undefined

  constructor(folder: string) {
    this.folder = resolve(folder)
    this.places = new FilePlaces(this.folder)
    if (pathExists(this.folder)) this.takeInFound()
    else makeFolder(this.folder)
  }

  read(path: string): Uint8Array | undefined {
    const file = this.fileOf(path)
    return attempt(path, () => {
      const length = this.lengthNow(path)
      if (length === undefined) return undefined
      if (length > MAX_FILE_BYTES) throw new DiskError('EIO', path, 'is longer than 2 GiB, the maximum file size')
      const bytes = readFileSync(file)
      // Copy a small buffer out of Node's shared pool, but use a large one as it is.
      return new Uint8Array(bytes.length === bytes.buffer.byteLength ? bytes.buffer : bytes)
    })
  }

  /** Returns undefined if the file does not exist. */
  lengthOf(path: string): number | undefined {
    return attempt(path, () => this.lengthNow(path))
  }

  durableLengthOf(path: string): number {
    return this.open.get(path)?.durableLength ?? 0
  }

  list(prefix = ''): ReadonlySet<string> {
    return attempt(prefix, () => this.places.list(prefix))
  }

  /** Performs an operation. If it fails, nothing has changed. */
  perform(operation: DiskOperation): void {
    if (this.damage !== undefined) throw this.damage
    attempt(operation.path, () => this.performOnFiles(operation))
  }

  /** The file's path if all unsynced changes are appends to one file, otherwise undefined. */
  get onlyAppendsTo(): string | undefined {
    if (!this.onlyAppends || this.dirty.size !== 1 || this.dirtyFolders.size > 0) return undefined
    const [path] = this.dirty
    return path
  }

  get isDirty(): boolean {
    return this.dirty.size + this.dirtyFolders.size > 0
  }

  /** Makes all earlier changes durable. */
  async sync(): Promise<void> {
    if (this.damage !== undefined) throw this.damage
    const syncs = [this.syncFiles([...this.dirty]), ...[...this.dirtyFolders].map(syncFolder)]
    if (!this.isWayDurable) syncs.push(syncWayTo(this.folder))
    const unused = this.places.takeUnused()
    this.dirty.clear()
    this.dirtyFolders.clear()
    this.onlyAppends = true
    await Promise.all(syncs)
    this.isWayDurable = true
    this.places.release(unused)
  }

  close(): void {
    for (const path of this.open.keys()) this.closeFile(path)
  }

  /**
   * Marks all existing files and directories as dirty, because a killed process may have left unsynced changes in the
   * page cache.
   */
  private takeInFound(): void {
    this.dirtyFolders.add(this.folder)
    for (const entry of attempt('', () => readdirSync(this.folder, { recursive: true, withFileTypes: true }))) {
      const path = join(entry.parentPath, entry.name)
      if (entry.isDirectory()) this.dirtyFolders.add(path)
    }
    for (const path of this.list()) this.dirty.add(path)
    this.onlyAppends = this.dirty.size === 0
  }

  private async syncFiles(paths: readonly string[]): Promise<void> {
    for (let start = 0; start < paths.length; start += MAX_OPEN_FILES) {
      const some = paths.slice(start, start + MAX_OPEN_FILES)
      const files = some.flatMap((path) => this.openExisting(path) ?? [])
      await Promise.all(files.map(({ fd }) => syncFile(fd)))
      for (const file of files) file.durableLength = file.length
      this.closeIdle()
    }
  }

  /** Closes the least recently used clean files while too many are open. */
  private closeIdle(): void {
    for (const [path, { length, durableLength }] of this.open) {
      if (this.open.size <= MAX_OPEN_FILES) return
      if (durableLength === length) this.closeFile(path)
    }
  }

  private performOnFiles(operation: DiskOperation): void {
    const { path } = operation
    switch (operation.kind) {
      case 'write':
        this.writeFile(path, operation.offset, operation.bytes, operation.append)
        break
      case 'truncate': {
        const file = this.openExisting(path)!
        ftruncateSync(file.fd, operation.length)
        file.length = operation.length
        file.durableLength = Math.min(file.durableLength, operation.length)
        this.touched(path, false)
        break
      }
      case 'rename':
        this.rename(path, operation.to)
        break
      case 'remove':
        this.closeFile(path)
        rmSync(this.fileOf(path))
        this.places.vacated(path)
        this.dirty.delete(path)
        this.dirtyFolders.add(dirname(this.fileOf(path)))
        break
    }
  }

  private writeFile(path: string, offset: number, bytes: Uint8Array, append: boolean): void {
    const existing = this.openExisting(path)
    if (offset + bytes.length > MAX_FILE_BYTES) throw new DiskError('ENOSPC', path, 'would be longer than 2 GiB')
    const file = existing ?? this.create(path)
    // Save the overwritten bytes, to restore them if the write fails partway.
    const before = append ? EMPTY : readAt(file.fd, offset, Math.min(bytes.length, file.length - offset))
    this.touched(path, append)
    file.durableLength = Math.min(file.durableLength, offset)
    try {
      writeAt(file.fd, offset, bytes)
    } catch (error) {
      this.takeBack(path, existing, () => writeAt(file.fd, offset, before))
      throw error
    }
    file.length = Math.max(file.length, offset + bytes.length)
  }

  /** Rolls back a failed write. The next sync makes the rollback durable. */
  private takeBack(path: string, existing: OpenFile | undefined, restore: () => void): void {
    try {
      if (existing === undefined) this.performOnFiles({ kind: 'remove', path })
      else {
        ftruncateSync(existing.fd, existing.length)
        restore()
      }
    } catch {
      this.damage = new DiskError('EIO', path)
      throw this.damage
    }
  }

  private touched(path: string, append: boolean): void {
    this.dirty.add(path)
    this.onlyAppends &&= append
  }

  /** Returns a file's length without opening it. */
  private lengthNow(path: string): number | undefined {
    const known = this.open.get(path)
    if (known !== undefined) return known.length
    try {
      const found = statSync(this.fileOf(path), { throwIfNoEntry: false })
      return found?.isDirectory() === false ? found.size : undefined
    } catch (error) {
      if (isMissing(error)) return undefined
      throw error
    }
  }

  private openExisting(path: string): OpenFile | undefined {
    const known = this.open.get(path)
    if (known !== undefined) {
      this.open.delete(path)
      this.open.set(path, known)
      return known
    }
    try {
      const fd = openSync(this.fileOf(path), 'r+')
      const file = { fd, length: fstatSync(fd).size, durableLength: 0 }
      this.open.set(path, file)
      return file
    } catch (error) {
      if (isMissing(error)) return undefined
      throw error
    }
  }

  private create(path: string): OpenFile {
    this.makeFolder(path)
    const file = { fd: openSync(this.fileOf(path), 'w+'), length: 0, durableLength: 0 }
    this.open.set(path, file)
    return file
  }

  /** Renames a file. Its unsynced writes are tracked under the new name. */
  private rename(path: string, to: string): void {
    this.makeFolder(to)
    this.closeFile(to)
    renameSync(this.fileOf(path), this.fileOf(to))
    this.places.vacated(path)
    const file = this.open.get(path)
    this.open.delete(path)
    if (file !== undefined) this.open.set(to, file)
    this.dirty.delete(to)
    if (this.dirty.delete(path)) this.dirty.add(to)
    this.dirtyFolders.add(dirname(this.fileOf(path)))
  }

  private closeFile(path: string): void {
    const file = this.open.get(path)
    this.open.delete(path)
    if (file !== undefined) closeSync(file.fd)
  }

  /** Creates a file's directory and marks the path to it as dirty, so that the name is synced with the data. */
  private makeFolder(path: string): void {
    const folder = dirname(this.places.reserve(path))
    this.dirtyFolders.add(folder)
    if (this.knownFolders.has(folder)) return
    for (let ancestor = folder; ancestor !== dirname(this.folder); ancestor = dirname(ancestor))
      this.dirtyFolders.add(ancestor)
    makeFolder(folder)
    this.knownFolders.add(folder)
  }

  private fileOf(path: string): string {
    return this.places.find(path)
  }
}

/** A file is also missing if its path is that of a folder, or leads through another file. */
function isMissing(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException
  return code === 'ENOENT' || code === 'EISDIR' || code === 'ENOTDIR'
}

function syncFile(fd: number): Promise<void> {
  return new Promise((done, failed) => fdatasync(fd, (error) => (error === null ? done() : failed(error))))
}

/** Reads up to `length` bytes. */
function readAt(fd: number, offset: number, length: number): Uint8Array {
  if (length <= 0) return EMPTY
  const bytes = new Uint8Array(length)
  return bytes.subarray(0, readSync(fd, bytes, 0, length, offset))
}

function attempt<T>(path: string, work: () => T): T {
  try {
    return work()
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (error instanceof DiskError || code === undefined) throw error
    throw new DiskError(code === 'ENOSPC' || code === 'EDQUOT' ? 'ENOSPC' : 'EIO', path)
  }
}
