import { File } from './file.ts'
import { coveredBy, dirtyPages, dropPages, putSectors, RelatedNames, SECTOR_BYTES } from './durability.ts'
import type { DiskProfile, FileAttributes } from '../machine/kernel.ts'
import { removeFirst } from '../machine/lists.ts'
import { DiskError, type Disk } from '../machine/machine.ts'
import { holds, names, settledBy, type FileSync, type Write } from './write.ts'

/** Classifies a disk operation. Only `grow` needs free space. */
export type DiskUse = 'look up' | 'read' | 'grow' | 'change'

/** The callbacks from a disk to its node. */
export interface DiskHost {
  /** Throws a {@link DiskError} where the disk is full or broken. */
  gate(use: DiskUse, path: string): void
  /** `wrote` and `synced` append the operation to the current handler's output. */
  wrote(write: Write): void
  synced(): void
  /** Called when a fault misdirects a write. */
  misdirected(): void
}

/** What happens to an unsynced write in a power loss. */
export type WriteFate =
  | 'kept'
  | 'lost'
  | { readonly tornAt: number }
  | { readonly keepsSector: (sector: number) => boolean }

/** Called when the program `by` changes a file or one of its names. */
export type DiskWatcher = (type: 'rename' | 'change', path: string, file: File, by: object) => void

const NOTHING = new Uint8Array(0)

/**
 * A disk with a page cache. Writes belong to a file rather than its name, so they follow renames. Reads see them
 * immediately. Each write is first queued as handler output, then executed, then made durable, in program order.
 *
 * Killing the process loses the queued writes. A power loss can lose each non-durable write independently, so a name
 * may survive without its data, or data without its name. Both work by undoing writes in reverse order.
 */
export class SimulatedDisk implements Disk {
  /** Set on the disk of a program, which follows the rules of a Linux file system. */
  profile: DiskProfile | undefined
  readonly watchers = new Set<DiskWatcher>()
  /** The paths that {@link seed} was called for. They hide the program's initial files at those paths. */
  seeded: Map<string, File> | undefined
  /** How often its host has lost power. */
  powerLosses = 0
  /** Set by a `small-disk` fault. */
  capacityBytes = Infinity
  private seededInImage: Map<string, File> | undefined
  private readonly files = new Map<string, File>()
  /** Writes that are not durable yet, in order. */
  private writes: Write[] = []
  /** How many of `writes` have been executed. The rest are only queued. */
  private carriedOut = 0
  /** The index of the first write that was executed ahead of its sync barrier, or Infinity. */
  private aheadFrom = Infinity
  /** How many of `writes` the sync in progress covers. */
  private syncing = 0
  private readonly host: DiskHost
  private misdirectNext = false
  private inodes = 0
  /** The files as they were at the last start, for a restart with an old disk. */
  private image = new Map<string, File>()

  constructor(image: ReadonlyMap<string, Uint8Array> | undefined, host: DiskHost) {
    this.host = host
    for (const [path, bytes] of image ?? []) {
      const file = new File()
      file.put(0, bytes)
      this.files.set(path, file)
    }
  }

  read(path: string): Uint8Array | undefined {
    this.host.gate('read', path)
    const file = this.files.get(path)
    return file?.bytes.slice(0, file.length)
  }

  list(prefix = ''): readonly string[] {
    this.host.gate('read', prefix)
    return [...this.files.keys()].filter((path) => path.startsWith(prefix)).sort()
  }

  /** All names. Unlike `list`, it cannot fail. */
  get paths(): readonly string[] {
    return [...this.files.keys()]
  }

  /** An in-memory lookup, which disk faults do not affect. */
  fileAt(path: string): File | undefined {
    return this.files.get(path)
  }

  /** All files, for inspection. Disk faults do not apply. */
  entries(): Iterable<readonly [string, File]> {
    return this.files
  }

  /** Adds a file as if it had always been there, and durable. */
  seed(path: string, bytes: Uint8Array): File {
    const file = new File()
    file.put(0, bytes)
    this.files.set(path, file)
    ;(this.seeded ??= new Map()).set(path, file)
    return file
  }

  attributesOf(file: File): FileAttributes {
    return (file.attributes ??= { inode: ++this.inodes, madeMs: 0 })
  }

  /** The number of names that a file has. `path` is one that it probably has. */
  linksOf(file: File, path: string): number {
    if (!file.wasLinked && this.files.get(path) === file) return 1
    return [...this.files.values()].filter((other) => other === file).length
  }

  /** The present name of a file that was opened under `path`. */
  pathOf(file: File, path: string): string {
    if (this.files.get(path) === file) return path
    return [...this.files].find(([, other]) => other === file)?.[0] ?? path
  }

  /** An operation of a program that changes nothing, and that a broken disk fails. */
  access(use: 'look up' | 'read', path: string): void {
    this.host.gate(use, path)
  }

  /** Creates an empty file, or a hard link to an existing one. */
  link(path: string, existing?: File): void {
    this.host.gate('grow', path)
    if (existing !== undefined) existing.wasLinked = true
    this.emit({ kind: 'link', path, file: existing ?? new File() })
  }

  /** Programs pass the file that they have open, which may have another name by now, or none. */
  append(path: string, bytes: Uint8Array, existing = this.files.get(path)): void {
    this.host.gate('grow', path)
    const file = existing ?? new File()
    const offset = file.length
    this.requireSpace(path, bytes.length)
    this.emit({
      kind: 'append',
      path,
      file,
      created: existing === undefined,
      offset,
      bytes,
      before: NOTHING,
      lengthBefore: offset,
    })
  }

  write(path: string, offset: number, bytes: Uint8Array, existing = this.files.get(path)): void {
    this.host.gate('grow', path)
    const file = existing ?? new File()
    const lengthBefore = file.length
    this.requireSpace(path, offset + bytes.length - lengthBefore)
    const before = file.bytes.slice(offset, Math.min(lengthBefore, offset + bytes.length))
    this.emit({ kind: 'write', path, file, created: existing === undefined, offset, bytes, before, lengthBefore })
  }

  truncate(path: string, length: number, open?: File): void {
    this.host.gate('change', path)
    const file = open ?? this.existing(path)
    if (length >= file.length) return
    this.emit({ kind: 'truncate', path, file, length, before: file.bytes.slice(length, file.length) })
  }

  rename(from: string, to: string): void {
    this.host.gate('change', from)
    const file = this.existing(from)
    this.emit({ kind: 'rename', path: from, file, to, replaced: this.files.get(to) })
  }

  remove(path: string): void {
    this.host.gate('change', path)
    this.emit({ kind: 'remove', path, removed: this.existing(path) })
  }

  durableLength(): number {
    return Infinity
  }

  freeBytes(): number {
    return this.capacityBytes === Infinity ? Infinity : Math.max(0, this.capacityBytes - this.usedBytes)
  }

  /** The total length of the files. Names and directories take no space. */
  get usedBytes(): number {
    let bytes = 0
    for (const file of new Set(this.files.values())) bytes += file.length
    return bytes
  }

  sync(): void {
    this.host.synced()
  }

  /** Executes the next queued write. */
  carryOut(): void {
    this.carriedOut++
  }

  /** Executes the next write ahead of its barrier, for group commit. It survives only if all earlier writes do. */
  carryOutAhead(): void {
    this.aheadFrom = Math.min(this.aheadFrom, this.carriedOut)
    this.carriedOut++
  }

  /** If all executed, non-durable writes are appends to one file, its path. */
  get onlyAppendsTo(): string | undefined {
    const path = this.writes[0]?.path
    for (let index = 0; index < this.carriedOut; index++) {
      if (this.writes[index]!.kind !== 'append' || this.writes[index]!.path !== path) return undefined
    }
    return path
  }

  /** The next queued write. */
  get nextWrite(): Write | undefined {
    return this.writes[this.carriedOut]
  }

  /** Whether any executed write is not durable yet. */
  get dirty(): boolean {
    return this.carriedOut > 0
  }

  /** The number of executed writes that are not durable yet. */
  get unsyncedWrites(): number {
    return this.carriedOut
  }

  beginSync(): void {
    this.syncing = this.carriedOut
  }

  /** Makes the covered writes durable, unless a `lost-sync` fault is active. */
  completeSync(lost: boolean): void {
    if (!lost) {
      this.settle()
      this.carriedOut -= this.syncing
      this.aheadFrom = Infinity
      removeFirst(this.writes, this.syncing)
    }
    this.syncing = 0
  }

  /** Fails a state machine's sync, as {@link failFileSync} fails that of each file. The node must stop. */
  failSync(): void {
    // A write that ran ahead of its barrier survives only if all earlier writes do.
    this.carriedOut = Math.min(this.syncing, this.aheadFrom)
    this.aheadFrom = Infinity
    this.kill()
    for (const file of new Set(this.writes.flatMap((write) => ('bytes' in write ? [write.file] : [])))) {
      this.failFileSync({ file, covered: new Set(this.writes.filter((write) => holds(write, file))) })
    }
  }

  /** Starts a sync of one file, or only of directory entries if there is no path. Several syncs may overlap. */
  beginFileSync(path: string | undefined, file = this.files.get(path ?? '')): FileSync {
    return { file, covered: new Set(coveredBy(this.writes, path, file, this.profile)) }
  }

  /** The data that a failed sync covered is no longer pending, and has not been written. */
  failFileSync({ file, covered }: FileSync): void {
    const pending = this.writes.filter((write) => holds(write, file))
    for (const write of pending) {
      if (covered.has(write) && 'bytes' in write) dropPages(write)
      else dirtyPages(write)
    }
    this.completeFileSync({ file, covered: new Set(pending.filter((write) => covered.has(write))) })
  }

  /** Makes the covered writes durable. Other files may still have unsynced data. */
  completeFileSync(sync: FileSync): void {
    const durable = new Set(this.writes.slice(0, this.carriedOut).filter(settledBy(sync)))
    const isDurable = (write: Write): boolean => durable.has(write)
    const before = (end: number): number => this.writes.slice(0, end).filter(isDurable).length
    this.syncing -= before(this.syncing)
    this.aheadFrom -= before(this.aheadFrom)
    this.carriedOut -= before(this.carriedOut)
    this.writes = this.writes.filter((write) => !isDurable(write))
  }

  /** Remembers where the first write of this sync began in each file. */
  private settle(): void {
    for (let index = this.syncing - 1; index >= 0; index--) {
      const write = this.writes[index]!
      if (write.kind === 'append' || write.kind === 'write') write.file.settledLength = write.offset
    }
  }

  /** Undoes the queued writes of a process that has died. The page cache survives. */
  kill(): void {
    while (this.writes.length > this.carriedOut) this.undo(this.writes.pop()!)
    this.syncing = 0
  }

  /** Keeps, loses or tears each non-durable write as `fateOf` decides. Returns the number of torn writes. */
  losePower(
    fateOf: (write: Write, index: number, count: number) => WriteFate,
    observer?: { discarded(write: Write, isTorn: boolean): void },
  ): number {
    this.kill()
    const pending = this.writes
    const { aheadFrom } = this
    for (let index = pending.length - 1; index >= 0; index--) {
      this.keepBytes(pending[index]!)
      this.undo(pending[index]!)
    }
    this.forgetWrites()
    const named = new Set(this.files.values())
    const lostNames = this.profile && new RelatedNames()
    let torn = 0
    let whole = true
    for (const [index, write] of pending.entries()) {
      const fate: WriteFate = index < aheadFrom || whole ? fateOf(write, index, pending.length) : 'lost'
      whole &&= fate === 'kept'
      if (fate === 'lost' || (names(write) && lostNames?.has(write) === true)) {
        if (names(write)) lostNames?.add(write)
        observer?.discarded(write, false)
        continue
      }
      this.redo(write, fate, named)
      if (fate === 'kept') continue
      torn++
      if ('bytes' in write) observer?.discarded(write, true)
    }
    for (const file of this.files.values()) this.revealLatent(file)
    return torn
  }

  /**
   * Recovers a write's data from the file before it is undone. The caller may have reused its buffer, and copying every
   * write up front would dominate the cost of the disk.
   */
  private keepBytes(write: Write): void {
    if (write.kind !== 'append' && write.kind !== 'write') return
    write.bytes = write.file.bytes.slice(write.offset, write.offset + write.bytes.length)
  }

  private forgetWrites(): void {
    this.writes = []
    this.carriedOut = 0
    this.aheadFrom = Infinity
  }

  /** Keeps the files as they are at a start, for a later restart with an old disk. */
  keepImage(): void {
    this.image = copyOf(this.files)
    this.seededInImage = this.seeded && new Map(this.seeded)
  }

  /** Rolls the disk back to the node's last start. */
  restoreOld(): void {
    this.wipe()
    this.seeded = this.seededInImage
    for (const [path, file] of copyOf(this.image)) this.files.set(path, file)
  }

  wipe(): void {
    this.files.clear()
    this.seeded = undefined
    this.forgetWrites()
  }

  /** The length of a file before the writes that are not durable yet. */
  durableBytesOf(file: File): number {
    const first = this.writes.find((write) => 'bytes' in write && write.file === file)
    return Math.min(file.length, first !== undefined && 'bytes' in first ? first.lengthBefore : Infinity)
  }

  /** Whether a change to the file or to one of its names is not durable yet. */
  isBeingWritten(file: File): boolean {
    return this.writes.some((write) => 'file' in write && write.file === file)
  }

  /** Drops a name as if it had never been there. */
  forget(path: string): void {
    this.files.delete(path)
  }

  misdirectNextWrite(): void {
    this.misdirectNext = true
  }

  private requireSpace(path: string, moreBytes: number): void {
    if (moreBytes > this.freeBytes()) throw new DiskError('ENOSPC', path)
  }

  private existing(path: string): File {
    const file = this.files.get(path)
    if (file === undefined) throw new DiskError('ENOENT', path)
    return file
  }

  private emit(write: Write): void {
    dirtyPages(write)
    this.apply(write)
    this.writes.push(write)
    this.host.wrote(write)
  }

  private apply(write: Write): void {
    switch (write.kind) {
      case 'append':
      case 'write': {
        const { file } = write
        if (write.created) this.files.set(write.path, file)
        file.isReplacedWhole = false
        if (this.misdirectNext && write.offset > 0) this.misdirect(file, write)
        file.put(write.offset, write.bytes)
        break
      }
      case 'truncate':
        write.file.length = write.length
        break
      case 'rename':
        write.file.isReplacedWhole = write.replaced?.isReplacedWhole ?? true
        this.files.delete(write.path)
        this.moveEntries(write.path, write.to)
        this.files.set(write.to, write.file)
        break
      case 'link':
        this.files.set(write.path, write.file)
        break
      case 'remove':
        this.files.delete(write.path)
        break
    }
  }

  /** Renaming a directory moves all its entries atomically. */
  private moveEntries(from: string, to: string): void {
    if (this.profile === undefined || !from.endsWith('/')) return
    for (const [path, file] of [...this.files].filter(([name]) => name.startsWith(from))) {
      this.files.delete(path)
      this.files.set(to + path.slice(from.length), file)
    }
  }

  private misdirect(file: File, write: Extract<Write, { readonly bytes: Uint8Array }>): void {
    this.misdirectNext = false
    this.host.misdirected()
    const elsewhere = Math.max(0, (write.offset >> 1) - (write.bytes.length >> 1))
    file.latent.push(
      { offset: elsewhere, bytes: write.bytes.slice() },
      { offset: write.offset, bytes: new Uint8Array(write.bytes.length) },
    )
  }

  private revealLatent(file: File): void {
    for (const { offset, bytes } of [...file.latent, ...(file.unwritten ?? [])]) {
      if (offset + bytes.length <= file.length) file.put(offset, bytes)
    }
    file.latent = []
    file.unwritten = undefined
  }

  private undo(write: Write): void {
    switch (write.kind) {
      case 'append':
      case 'write': {
        if (write.created) this.files.delete(write.path)
        write.file.put(write.offset, write.before)
        write.file.length = write.lengthBefore
        break
      }
      case 'truncate':
        write.file.put(write.length, write.before)
        break
      case 'link':
        this.files.delete(write.path)
        break
      case 'rename': {
        this.moveEntries(write.to, write.path)
        this.files.set(write.path, write.file)
        if (write.replaced === undefined) this.files.delete(write.to)
        else this.files.set(write.to, write.replaced)
        break
      }
      case 'remove':
        this.files.set(write.path, write.removed)
        break
    }
  }

  /**
   * Reapplies a write that survived a power loss. If the file's creation was lost, a later write or rename restores its
   * name. A write does not restore a name that another file has taken.
   */
  private redo(write: Write, fate: Exclude<WriteFate, 'lost'>, named: Set<File>): void {
    const { path } = write
    switch (write.kind) {
      case 'append':
      case 'write':
        if (fate === 'kept') write.file.put(write.offset, write.bytes)
        else if ('keepsSector' in fate) putSectors(write, fate.keepsSector)
        else {
          const partial = this.profile?.atomicSectors === true ? (write.offset + fate.tornAt) % SECTOR_BYTES : 0
          write.file.put(write.offset, write.bytes.subarray(0, Math.max(0, fate.tornAt - partial)))
        }
        if (this.profile !== undefined) break
        if (write.created || (!named.has(write.file) && !this.files.has(path))) this.name(path, write.file, named)
        break
      case 'truncate':
        write.file.length = Math.min(write.file.length, write.length)
        break
      case 'rename':
        if (this.files.get(path) === write.file) this.files.delete(path)
        this.moveEntries(path, write.to)
        this.name(write.to, write.file, named)
        break
      case 'link':
        this.name(path, write.file, named)
        break
      case 'remove':
        if (this.files.get(path) === write.removed) this.files.delete(path)
        break
    }
  }

  private name(path: string, file: File, named: Set<File>): void {
    this.files.set(path, file)
    named.add(file)
  }
}

function copyOf(files: ReadonlyMap<string, File>): Map<string, File> {
  const copies = new Map<string, File>()
  let linked: Map<File, File> | undefined
  for (const [path, file] of files) {
    const copy = linked?.get(file) ?? file.copy()
    if (file.wasLinked) (linked ??= new Map()).set(file, copy)
    copies.set(path, copy)
  }
  return copies
}
