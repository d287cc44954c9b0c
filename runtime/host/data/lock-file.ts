import { createHash, randomBytes } from 'node:crypto'
import { closeSync, fstatSync, linkSync, openSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'

/** A lock file's content (`words`) and the time of its holder's last heartbeat (`sign`). */
export interface LockFound {
  readonly words: string
  readonly sign: bigint
  readonly inode: bigint
}

/** Reads a lock, or returns undefined if there is none. Opening the file makes a network file system revalidate it. */
export function readLock(path: string): LockFound | undefined {
  let fd: number
  try {
    fd = openSync(path, 'r')
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw error
  }
  try {
    const { mtimeNs, ino } = fstatSync(fd, { bigint: true })
    return { words: readFileSync(fd, 'utf8'), sign: mtimeNs, inode: ino }
  } finally {
    closeSync(fd)
  }
}

/**
 * Creates a lock file. If one exists, `refuse` inspects it and throws unless it may be replaced.
 *
 * Replacing a lock requires a second lock, named after the old content. If several processes find the same stale lock,
 * only one replaces it. If that one dies halfway, its second lock is replaced in the same way.
 */
export async function makeLock(
  path: string,
  content: string,
  refuse: (found: LockFound, path: string) => Promise<void>,
): Promise<void> {
  while (!createAtomically(path, content)) {
    const found = readLock(path)
    if (found === undefined) continue
    await refuse(found, path)
    const next = `${path}.${createHash('sha256').update(found.words).digest('hex').slice(0, 16)}`
    await makeLock(next, content, refuse)
    if (readLock(path)?.words === found.words) {
      renameSync(next, path)
      return
    }
    rmSync(next, { force: true })
  }
}

/** Creates the file atomically through a hard link, so it is never seen half written. Returns false if it exists. */
function createAtomically(path: string, content: string): boolean {
  const own = `${path}.${randomBytes(8).toString('hex')}`
  try {
    // Without the sync, a power loss could keep the name and lose the content.
    writeFileSync(own, content, { flag: 'wx', flush: true })
    linkSync(own, path)
    return true
  } catch (error) {
    // After a lost reply, a network file system can report EEXIST for the link that it has just created.
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return readLock(path)?.words === content
    throw error
  } finally {
    rmSync(own, { force: true })
  }
}
