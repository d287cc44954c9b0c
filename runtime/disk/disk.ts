import { DiskError, type Disk } from '../../sim/machine/machine.ts'
import { DiskFolder } from './disk-folder.ts'
import { pathsAfter, readThrough, withOwnBytes, type DiskOperation } from './disk-queue.ts'
import { FreeSpace } from './free-space.ts'
import { HeldFolder } from './held-folder.ts'
import type { DiskFaults } from './disk-faults.ts'
import { type FileNameRules, nameUnder } from './file-places.ts'
import { concatBytes } from '../../sim/encoding/bytes.ts'

type Queued =
  | DiskOperation
  | { readonly kind: 'sync' }
  | { readonly kind: 'act'; readonly act: () => void }
  | { readonly kind: 'done' }

type Write = Extract<DiskOperation, { readonly kind: 'write' }>

export interface FileDiskOptions {
  /** Called when a sync or a queued operation fails. The node must stop, because syncs are not retried. */
  readonly onFailure: (error: Error) => void
  /** Called with the duration of a successful sync, before the queued output is released. */
  readonly onSynced?: (milliseconds: number) => void
  readonly faults?: DiskFaults | undefined
  /** Default: `flat`. */
  readonly names?: FileNameRules
  /** Called before each write or output. Throws if another process has taken over the directory. */
  readonly mustHold?: () => void
}

/**
 * A node's disk, stored in a real directory. As the machine contract requires, `sync` is a barrier: later writes and
 * {@link FileDisk.emit} actions wait until all earlier writes are durable. The node keeps handling events meanwhile.
 * Its output is queued, and queued appends share one sync (group commit).
 */
export class FileDisk implements Disk {
  private readonly files: Pick<DiskFolder, keyof DiskFolder>
  private readonly options: FileDiskOptions
  private readonly space: FreeSpace
  /** Output waiting for a sync or for its handler to return, in program order. */
  private queue: Queued[] = []
  /** File lengths after the queued operations. Undefined means that the file will not exist. */
  private readonly expected = new Map<string, number | undefined>()
  private syncing = false
  private draining = false
  private held = false
  private failed = false

  constructor(folder: string, options: FileDiskOptions) {
    const files = new DiskFolder(folder)
    this.files = options.faults?.holdsBack === true ? new HeldFolder(files) : files
    this.options = options
    this.space = new FreeSpace(folder, () => this.waitingOperations())
  }

  read(name: string): Uint8Array | undefined {
    const path = this.pathOf(name)
    this.gate('read', path)
    return this.readAsQueued(path)
  }

  list(prefix = ''): readonly string[] {
    this.gate('read', prefix)
    return this.pathsAsQueued(prefix)
  }

  /** Returns all files as reads would see them, bypassing injected faults. */
  image(): ReadonlyMap<string, Uint8Array> {
    return new Map(this.pathsAsQueued().map((path) => [path, this.readAsQueued(path)!]))
  }

  append(name: string, bytes: Uint8Array): void {
    const path = this.pathOf(name)
    this.gate('grow', path)
    this.emitWrite({ kind: 'write', path, offset: this.lengthOf(path) ?? 0, bytes, append: true })
  }

  write(name: string, offset: number, bytes: Uint8Array): void {
    const path = this.pathOf(name)
    this.gate('grow', path)
    this.emitWrite({ kind: 'write', path, offset, bytes, append: offset === (this.lengthOf(path) ?? 0) })
  }

  truncate(name: string, length: number): void {
    const path = this.pathOf(name)
    this.gate('change', path)
    if (length < this.lengthOfExisting(path)) this.emitWrite({ kind: 'truncate', path, length })
  }

  rename(oldName: string, newName: string): void {
    const [from, to] = [this.pathOf(oldName), this.pathOf(newName)]
    this.gate('change', from)
    this.lengthOfExisting(from)
    if (from !== to) this.emitWrite({ kind: 'rename', path: from, to })
  }

  remove(name: string): void {
    const path = this.pathOf(name)
    this.gate('change', path)
    this.lengthOfExisting(path)
    this.emitWrite({ kind: 'remove', path })
  }

  sync(): void {
    if (this.waits) this.queue.push({ kind: 'sync' })
    else this.beginSync()
  }

  durableLength(path: string): number {
    return this.files.durableLengthOf(this.pathOf(path))
  }

  freeBytes(): number {
    return this.space.bytes()
  }

  /** Queues an action, such as sending a message, in program order with the disk operations. */
  emit(act: () => void): void {
    const waits = this.waits || this.held
    this.queue.push({ kind: 'act', act })
    if (!waits) this.drain()
  }

  /** Call before a handler. Its {@link FileDisk.emit} actions, and everything after them, wait until it returns. */
  hold(): void {
    this.held = true
  }

  /** Call after a handler has returned. */
  release(): void {
    this.held = false
    if (!this.syncing) this.drain()
  }

  /** Call after a handler has thrown. Keeps the writes before its first sync and discards the rest of the queue. */
  abandon(): void {
    this.held = false
    const waiting = this.syncing ? [] : this.queue
    this.forgetQueue()
    for (const queued of waiting) {
      if (queued.kind === 'sync' && this.files.isDirty) return
      if (queued.kind !== 'sync' && queued.kind !== 'act' && queued.kind !== 'done') this.perform(queued)
    }
  }

  /** The length of the queue. */
  get waiting(): number {
    return this.queue.length
  }

  /** Closes all files and discards the queue, as a crash would. */
  close(): void {
    this.forgetQueue()
    this.failed = true
    if (!this.syncing) this.files.close()
  }

  private get waits(): boolean {
    return this.syncing || this.queue.length > 0
  }

  private pathOf(name: string): string {
    return nameUnder(this.options.names ?? 'flat', name)
  }

  private gate(use: 'read' | 'grow' | 'change', path: string): void {
    const code = this.options.faults?.operation(use, path)
    if (code !== undefined) throw new DiskError(code, path)
  }

  // ── Queue ────────────────────────────────────────────────────────────────────────────────────────────────────

  private readAsQueued(path: string): Uint8Array | undefined {
    if (!this.expected.has(path)) return this.files.read(path)
    return readThrough(path, this.waitingOperations(), (name) => this.files.read(name))
  }

  private pathsAsQueued(prefix = ''): readonly string[] {
    const paths = pathsAfter(this.files.list(prefix), this.waitingOperations())
    return [...paths].filter((path) => path.startsWith(prefix)).sort()
  }

  private waitingOperations(): readonly DiskOperation[] {
    return this.queue.filter(
      (queued): queued is DiskOperation => queued.kind !== 'sync' && queued.kind !== 'act' && queued.kind !== 'done',
    )
  }

  private lengthOf(path: string): number | undefined {
    return this.expected.has(path) ? this.expected.get(path) : this.files.lengthOf(path)
  }

  private lengthOfExisting(path: string): number {
    const length = this.lengthOf(path)
    if (length === undefined) throw new DiskError('ENOENT', path)
    return length
  }

  private emitWrite(operation: DiskOperation): void {
    this.space.requested(operation)
    if (!this.waits) {
      this.perform(operation)
      return
    }
    this.expect(operation)
    // The caller may reuse its buffer.
    this.queue.push(withOwnBytes(operation))
  }

  private perform(operation: DiskOperation): void {
    this.options.mustHold?.()
    this.files.perform(operation)
    this.space.performed(operation)
  }

  private expect(operation: DiskOperation): void {
    const { path } = operation
    switch (operation.kind) {
      case 'write':
        this.expected.set(path, Math.max(this.lengthOf(path) ?? 0, operation.offset + operation.bytes.length))
        break
      case 'truncate':
        this.expected.set(path, operation.length)
        break
      case 'rename':
        this.expected.set(operation.to, this.lengthOf(path))
        this.expected.set(path, undefined)
        break
      case 'remove':
        this.expected.set(path, undefined)
        break
    }
  }

  private drain(): void {
    if (this.draining || this.queue.length === 0) return
    this.draining = true
    let done = 0
    try {
      while (done < this.queue.length && !this.syncing && !this.failed) {
        const queued = this.queue[done++]!
        if (queued.kind === 'sync') {
          this.shareSync(done)
          this.beginSync()
        } else if (queued.kind === 'act') {
          this.options.mustHold?.()
          queued.act()
        } else if (queued.kind !== 'done') this.perform(queued)
      }
    } catch (error) {
      this.fail(error as Error)
    }
    this.draining = false
    if (done >= this.queue.length) this.forgetQueue()
    else this.queue.splice(0, done)
  }

  private forgetQueue(): void {
    this.queue = []
    this.expected.clear()
  }

  /**
   * Group commit. If the only unsynced changes are appends to one file, moves later queued appends to that file ahead
   * of the sync, as a single write.
   */
  private shareSync(from: number): void {
    const path = this.files.onlyAppendsTo
    if (path === undefined) return
    const group: Write[] = []
    for (let index = from; index < this.queue.length; index++) {
      const queued = this.queue[index]!
      if (queued.kind === 'sync' || queued.kind === 'act' || queued.kind === 'done') continue
      if (queued.kind !== 'write' || !queued.append || queued.path !== path) break
      group.push(queued)
      this.queue[index] = { kind: 'done' }
    }
    if (group.length > 0) this.perform({ ...group[0]!, bytes: concatBytes(group.map(({ bytes }) => bytes)) })
  }

  // ── Syncs ────────────────────────────────────────────────────────────────────────────────────────────────────

  private beginSync(): void {
    if (!this.files.isDirty) return
    this.syncing = true
    const startedMs = performance.now()
    this.syncFiles().then(
      () => this.endSync(performance.now() - startedMs),
      (error: Error) => this.fail(error),
    )
  }

  private async syncFiles(): Promise<void> {
    const fault = this.options.faults?.sync() ?? 0
    if (fault === 'fails') throw new DiskError('EIO', 'sync')
    if (fault > 0) await new Promise((resolve) => setTimeout(resolve, fault))
    await this.files.sync()
  }

  private endSync(tookMs: number): void {
    this.syncing = false
    if (this.failed) {
      this.files.close()
      return
    }
    this.options.onSynced?.(tookMs)
    if (!this.held) this.drain()
  }

  private fail(error: Error): void {
    this.syncing = false
    if (this.failed) {
      this.files.close()
      return
    }
    this.failed = true
    this.options.onFailure(error)
  }
}
