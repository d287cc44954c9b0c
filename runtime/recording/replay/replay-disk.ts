import { DiskError, type Disk, type DiskErrorCode } from '../../../sim/machine/machine.ts'
import type { Output } from '../../host/incarnation/input-tap.ts'
import { digestOfBytes, digestOfPaths } from '../segments/digest.ts'
import type { DiskOperation } from '../../disk/disk-queue.ts'
import { Files } from './files.ts'

/** Compares disk operations with the recording. */
export interface DiskJudge {
  said(output: Output): void
  /** Returns the recorded error of the current operation, if any. */
  failure(): { readonly code: string; readonly path: string } | undefined
  /** Called after an operation succeeds. */
  done(operation: DiskOperation | { readonly kind: 'sync' }): void
  found(kind: 'read' | 'listed', digest: number, what: string): void
  durableLength(): number
  freeBytes(): number
}

/**
 * A replayed node's disk, which starts from the recorded files. Written bytes are copied, because observers keep them
 * and the handler may reuse its buffer.
 */
export class ReplayDisk implements Disk {
  private readonly files: Files
  private readonly judge: DiskJudge

  constructor(files: ReadonlyMap<string, Uint8Array>, judge: DiskJudge) {
    this.judge = judge
    this.files = new Files(files)
  }

  read(path: string): Uint8Array | undefined {
    this.meetFailure()
    const bytes = this.files.read(path)
    this.judge.found('read', digestOfBytes(bytes), `a read of ${path}`)
    return bytes
  }

  list(prefix = ''): readonly string[] {
    this.meetFailure()
    const paths = this.files.list(prefix)
    this.judge.found('listed', digestOfPaths(paths), `the list of files that begin with "${prefix}"`)
    return paths
  }

  append(path: string, given: Uint8Array): void {
    const offset = this.files.lengthOf(path)
    const bytes = given.slice()
    this.emit({ kind: 'write', path, offset: undefined, bytes })
    this.perform({ kind: 'write', path, offset, bytes, append: true })
  }

  write(path: string, offset: number, given: Uint8Array): void {
    const bytes = given.slice()
    this.emit({ kind: 'write', path, offset, bytes })
    this.perform({ kind: 'write', path, offset, bytes, append: offset === this.files.lengthOf(path) })
  }

  truncate(path: string, length: number): void {
    this.emit({ kind: 'truncate', path, length })
    this.perform({ kind: 'truncate', path, length })
  }

  rename(from: string, to: string): void {
    this.emit({ kind: 'rename', path: from, to })
    this.perform({ kind: 'rename', path: from, to })
  }

  remove(path: string): void {
    this.emit({ kind: 'remove', path })
    this.perform({ kind: 'remove', path })
  }

  sync(): void {
    this.emit({ kind: 'sync' })
    this.judge.done({ kind: 'sync' })
  }

  durableLength(_path: string): number {
    return this.judge.durableLength()
  }

  freeBytes(): number {
    return this.judge.freeBytes()
  }

  /** Returns a copy of all files. */
  image(): ReadonlyMap<string, Uint8Array> {
    return this.files.image()
  }

  private emit(output: Output): void {
    this.judge.said(output)
    this.meetFailure()
  }

  /** Applies an operation. As on the real disk, one that changes nothing is not an effect. */
  private perform(operation: DiskOperation): void {
    const { kind, path } = operation
    const lengthBefore = this.files.lengthOf(path)
    this.files.perform(operation)
    if (kind === 'truncate' && operation.length >= lengthBefore) return
    if (kind === 'rename' && operation.to === path) return
    this.judge.done(operation)
  }

  private meetFailure(): void {
    const failure = this.judge.failure()
    if (failure !== undefined) throw new DiskError(failure.code as DiskErrorCode, failure.path)
  }
}
