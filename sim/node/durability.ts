import type { DiskProfile } from '../machine/kernel.ts'
import type { File } from './file.ts'
import { holds, names, type Write } from './write.ts'

/** Which changes a program's `fsync` makes durable on Linux. The path of a directory ends with a slash. */

export const SECTOR_BYTES = 512
const PAGE_BYTES = 4096

/** Changes of names that reach the disk in order: those of one file, of one path, or of a path and its ancestor. */
export class RelatedNames {
  private readonly paths = new Set<string>()
  private readonly ancestors = new Set<string>()
  private readonly files = new Set<File>()

  add(write: Write): void {
    this.files.add(fileOf(write))
    for (const path of pathsOf(write)) {
      this.paths.add(path)
      for (const ancestor of ancestorsOf(path)) this.ancestors.add(ancestor)
    }
  }

  has(write: Write): boolean {
    const isRelated = (path: string): boolean =>
      this.paths.has(path) || this.ancestors.has(path) || ancestorsOf(path).some((above) => this.paths.has(above))
    return this.files.has(fileOf(write)) || pathsOf(write).some(isRelated)
  }
}

function fileOf(write: Write): File {
  return write.kind === 'remove' ? write.removed : write.file
}

function pathsOf(write: Write): readonly string[] {
  return (write.kind === 'rename' ? [write.path, write.to] : [write.path]).map((path) => path.replace(/\/$/, ''))
}

function ancestorsOf(path: string): readonly string[] {
  return [...path.matchAll(/\//g)].map(({ index }) => path.slice(0, index))
}

/** The pending writes that a sync of this file or directory covers. */
export function coveredBy(
  writes: readonly Write[],
  path: string | undefined,
  file: File | undefined,
  profile: DiskProfile | undefined,
): readonly Write[] {
  if (profile?.strictDirectorySync !== true) return writes.filter((write) => names(write) || holds(write, file))
  if (path?.endsWith('/') !== true) return writes.filter((write) => holds(write, file))
  const related = new RelatedNames()
  const covered: Write[] = []
  for (const write of writes.filter(names).reverse()) {
    const isEntry = pathsOf(write).some((name) => name.slice(0, name.lastIndexOf('/') + 1) === path)
    // Entries may have been changed while the directory had another name.
    const movedIt = write.kind === 'rename' && write.to.endsWith('/') && path.startsWith(write.to)
    if (!isEntry && !movedIt && !related.has(write)) continue
    related.add(write)
    covered.push(write)
  }
  return covered
}

/**
 * After a failed sync Linux marks the pages clean without having written them. They can still be read, and a second sync
 * succeeds, but the disk keeps its old bytes.
 */
export function dropPages(write: Write): void {
  if (!('bytes' in write)) return
  const { file, offset, before } = write
  const end = offset + write.bytes.length
  for (let from = offset; from < end;) {
    const to = Math.min(end, (pageOf(from) + 1) * PAGE_BYTES)
    const bytes = new Uint8Array(to - from)
    bytes.set(before.subarray(from - offset, to - offset))
    ;(file.unwritten ??= []).unshift({ offset: from, bytes })
    from = to
  }
}

/** A page that is changed again is written as a whole by the next sync. */
export function dirtyPages(write: Write): void {
  if (write.kind !== 'truncate' && !('bytes' in write)) return
  if (write.file.unwritten === undefined) return
  const [from, to] = 'bytes' in write ? [write.offset, write.offset + write.bytes.length - 1] : [write.length, Infinity]
  const { file } = write
  file.unwritten = file.unwritten!.filter(({ offset }) => pageOf(offset) < pageOf(from) || pageOf(offset) > pageOf(to))
}

function pageOf(offset: number): number {
  return Math.floor(offset / PAGE_BYTES)
}

/**
 * Repeats a write of which the new length and only some sectors reached the disk. What was appended to the file's last,
 * partly filled sector arrives with the length.
 */
export function putSectors(write: Extract<Write, { bytes: Uint8Array }>, isKept: (sector: number) => boolean): void {
  const { file, offset, bytes, lengthBefore } = write
  const end = offset + bytes.length
  file.put(end, bytes.subarray(0, 0))
  for (let from = offset; from < end;) {
    const sector = Math.floor(from / SECTOR_BYTES)
    const to = Math.min(end, (sector + 1) * SECTOR_BYTES)
    const continuesSector = from === lengthBefore && from % SECTOR_BYTES > 0
    if (continuesSector || isKept(sector)) file.put(from, bytes.subarray(from - offset, to - offset))
    from = to
  }
}
