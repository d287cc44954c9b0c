import { pathsAfter, readThrough, withOwnBytes, type DiskOperation } from './disk-queue.ts'
import type { DiskFolder } from './disk-folder.ts'

/**
 * Buffers a directory's changes in memory until the next sync. Killing the process then loses unsynced data like a
 * power loss, but without torn or reordered writes.
 */
export class HeldFolder implements Pick<DiskFolder, keyof DiskFolder> {
  private readonly files: DiskFolder
  private held: DiskOperation[] = []

  constructor(files: DiskFolder) {
    this.files = files
  }

  read(path: string): Uint8Array | undefined {
    return this.held.length === 0
      ? this.files.read(path)
      : readThrough(path, this.held, (name) => this.files.read(name))
  }

  lengthOf(path: string): number | undefined {
    return this.held.some((operation) => operation.path === path || ('to' in operation && operation.to === path))
      ? this.read(path)?.length
      : this.files.lengthOf(path)
  }

  durableLengthOf(path: string): number {
    return this.files.durableLengthOf(path)
  }

  list(prefix?: string): ReadonlySet<string> {
    return pathsAfter(this.files.list(prefix), this.held)
  }

  perform(operation: DiskOperation): void {
    // The caller may reuse its buffer.
    this.held.push(withOwnBytes(operation))
  }

  /** Enables group commit. Without it, a slow disk would be much slower than in simulation. */
  get onlyAppendsTo(): string | undefined {
    const path = this.held[0]?.path
    const isShared = this.held.every(
      (operation) => operation.kind === 'write' && operation.append && operation.path === path,
    )
    return isShared && !this.files.isDirty ? path : undefined
  }

  get isDirty(): boolean {
    return this.held.length > 0 || this.files.isDirty
  }

  async sync(): Promise<void> {
    const held = this.held
    this.held = []
    for (const operation of held) this.files.perform(operation)
    await this.files.sync()
  }

  close(): void {
    this.held = []
    this.files.close()
  }
}
