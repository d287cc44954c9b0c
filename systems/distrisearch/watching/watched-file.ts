import { createHash } from 'node:crypto'
import { constants, type Stats } from 'node:fs'
import { open } from 'node:fs/promises'
import { posix } from 'node:path'
import { HEAD_BYTES, type Secret, secretIn } from './private-files.ts'

export interface WatchedFile {
  /** Relative to the watched folder, with forward slashes. */
  readonly path: string
  /** The lowercase extension without the dot, such as `pdf`. Empty if there is none. */
  readonly type: string
  readonly sizeBytes: number
  readonly modifiedMs: number
  readonly createdMs: number
  /** SHA-256, in hex. */
  readonly contentHash: string
  /** Inode and ctime: these change even if a replacement has the same size and modification time. */
  readonly stamp?: string
  /** The device and inode of the watched folder, or of the disk inside it, when the file was read. */
  readonly place?: string | undefined
}

const MAX_READ_BYTES = 1 << 20

/**
 * Hashes a file, unless it turns out to be a secret. Its size and times are taken before reading, so that a concurrent write
 * is noticed later.
 *
 * @param ownKey the text of the cluster key, which makes a secret of any file that contains it, such as an archive
 */
export async function readWatchedFile(
  path: string,
  absolutePath: string,
  ownKey?: string,
): Promise<WatchedFile | Secret> {
  // The path may have been replaced by a symbolic link, or by a pipe that would block.
  const { O_RDONLY, O_NOFOLLOW = 0, O_NONBLOCK = 0 } = constants
  const file = await open(absolutePath, O_RDONLY | O_NOFOLLOW | O_NONBLOCK)
  try {
    const stats = await file.stat()
    const hash = createHash('sha256')
    const buffer = Buffer.allocUnsafe(Math.min(stats.size + 1, MAX_READ_BYTES))
    let head = Buffer.alloc(0)
    // The key can lie across two reads.
    let tail = Buffer.alloc(0)
    for (;;) {
      const { bytesRead } = await file.read(buffer, 0, buffer.length)
      if (bytesRead === 0) break
      const bytes = buffer.subarray(0, bytesRead)
      hash.update(bytes)
      if (head.length < HEAD_BYTES) head = Buffer.concat([head, bytes.subarray(0, HEAD_BYTES)])
      if (ownKey === undefined) continue
      const searched = Buffer.concat([tail, bytes])
      if (searched.includes(ownKey)) return 'own key'
      tail = searched.subarray(-ownKey.length)
    }
    return secretIn(head, ownKey) ?? fileOf(path, stats, hash.digest('hex'))
  } finally {
    await file.close()
  }
}

export function fileOf(path: string, stats: Stats, contentHash: string): WatchedFile {
  return {
    path,
    type: posix.extname(path).slice(1).toLowerCase(),
    sizeBytes: stats.size,
    modifiedMs: Math.floor(stats.mtimeMs),
    createdMs: Math.floor(stats.birthtimeMs),
    contentHash,
    stamp: stampOf(stats),
  }
}

export function isSameVersion(file: WatchedFile, stats: Stats): boolean {
  return file.sizeBytes === stats.size && file.modifiedMs === Math.floor(stats.mtimeMs) && file.stamp === stampOf(stats)
}

function stampOf({ ino, ctimeMs }: Stats): string {
  return `${ino}:${ctimeMs}`
}
