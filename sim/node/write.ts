import type { File } from './file.ts'

/** A disk write, with the data needed to undo and redo it. */
export type Write =
  | {
      readonly kind: 'append' | 'write'
      readonly path: string
      readonly file: File
      /** True if this write made the file, and its name is not durable yet. */
      created: boolean
      readonly offset: number
      bytes: Uint8Array
      readonly before: Uint8Array
      readonly lengthBefore: number
    }
  | {
      readonly kind: 'truncate'
      readonly path: string
      readonly file: File
      readonly length: number
      readonly before: Uint8Array
    }
  | {
      readonly kind: 'rename'
      readonly path: string
      readonly file: File
      readonly to: string
      readonly replaced: File | undefined
    }
  | { readonly kind: 'remove'; readonly path: string; readonly removed: File }
  /** Gives a name to a new file, or one more to an existing file. */
  | { readonly kind: 'link'; readonly path: string; readonly file: File }

/** The arguments of a write, for hashing. Existing file contents are omitted, as earlier writes determine them. */
export function argumentsOf(write: Write): object {
  switch (write.kind) {
    case 'append':
    case 'write':
      return { kind: write.kind, path: write.path, offset: write.offset, bytes: write.bytes }
    case 'truncate':
      return { kind: write.kind, path: write.path, length: write.length }
    case 'rename':
      return { kind: write.kind, path: write.path, to: write.to }
    case 'link':
    case 'remove':
      return { kind: write.kind, path: write.path }
  }
}

/**
 * A sync of one file. As on journaling file systems, it also makes all file names durable, but not the contents of
 * other files.
 */
export interface FileSync {
  /** Undefined if only names are synced. */
  readonly file: File | undefined
  readonly covered: ReadonlySet<Write>
}

/** Whether a write changes a directory entry. */
export function names(write: Write): boolean {
  return 'bytes' in write ? write.created : write.kind !== 'truncate'
}

/** Whether a write changes this file's contents. */
export function holds(write: Write, file: File | undefined): boolean {
  return ('bytes' in write || write.kind === 'truncate') && write.file === file
}

/** For a completed sync, returns a predicate for the writes that a power loss can no longer undo. */
export function settledBy({ file, covered }: FileSync): (write: Write) => boolean {
  // A durably unlinked file can never be read again, so its writes need no tracking.
  const gone = new Set<File>()
  for (const write of covered) {
    if (write.kind === 'remove') gone.add(write.removed)
    else if (write.kind === 'rename' && write.replaced !== undefined && write.replaced !== write.file)
      gone.add(write.replaced)
    else if ('bytes' in write && write.file !== file) write.created = false
  }
  const first = [...covered].find((write) => 'bytes' in write && write.file === file)
  if (file !== undefined && first !== undefined && 'bytes' in first) file.settledLength = first.offset
  return (write) =>
    (covered.has(write) && (names(write) || holds(write, file))) ||
    ('file' in write && gone.has(write.file) && !write.file.wasLinked)
}
