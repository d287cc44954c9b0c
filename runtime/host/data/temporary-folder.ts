import { lstatSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { lockDataDirectory, lockFileOf } from './data-lock.ts'
import { isIoError } from '../../disk/io-error.ts'

/** A temporary directory owned by this process. */
export interface TemporaryFolder {
  readonly path: string
  readonly remove: () => void
}

/** The temporary directory may be shared. Leftovers from another container or host are removed only at this age. */
const REMOTE_EXPIRY_MS = 24 * 3_600_000

/**
 * Creates a directory that is deleted by `remove` or when this process exits. It also deletes directories of the same
 * kind left by killed processes, calling `onLeft` before each. A lock in each shows whether its owner is alive.
 */
export async function temporaryFolder(
  kind: string,
  onLeft: (path: string) => void = () => undefined,
): Promise<TemporaryFolder> {
  await removeLeft(kind, onLeft)
  const path = mkdtempSync(join(tmpdir(), `petrel-${kind}-`))
  let unlock = (): void => undefined
  const remove = (): void => {
    unlock()
    process.off('exit', remove)
    try {
      rmSync(path, { recursive: true, force: true, maxRetries: 5 })
    } catch (error) {
      // The owner's work is done, and its result must not become a failure.
      if (!isIoError(error)) throw error
    }
  }
  process.once('exit', remove)
  try {
    unlock = (await lockDataDirectory(path)).unlock
  } catch (error) {
    remove()
    throw error
  }
  return { path, remove }
}

async function removeLeft(kind: string, onLeft: (path: string) => void): Promise<void> {
  const ofThisKind = new RegExp(`^petrel-${kind}-[A-Za-z0-9]{6}$`)
  const paths = readdirSync(tmpdir()).flatMap((name) => (ofThisKind.test(name) ? [join(tmpdir(), name)] : []))
  await Promise.all(paths.map((path) => removeOneLeft(path, onLeft)))
}

/** Removes one leftover directory unless it is in use. If that requires waiting, it continues in the background. */
function removeOneLeft(path: string, onLeft: (path: string) => void): Promise<void> {
  return new Promise((resolve) => {
    const work = async (): Promise<void> => {
      const silentMs = silenceOf(path)
      if (silentMs === undefined) return
      const onWait = (): void => {
        if (silentMs < REMOTE_EXPIRY_MS) throw new Error('it may be in use')
        resolve()
      }
      // This succeeds only if the owner is dead.
      await lockDataDirectory(path, { onWait, inBackground: true })
      onLeft(path)
      rmSync(path, { recursive: true, force: true })
    }
    // Ignore errors: the directory is in use or already gone.
    work().then(resolve, () => resolve())
  })
}

/**
 * Returns the time since the owner's last heartbeat, or undefined if the directory must not be removed. One without a
 * lock is still being created or was kept on purpose.
 */
function silenceOf(path: string): number | undefined {
  const found = lstatSync(path)
  if (!found.isDirectory() || found.uid !== process.getuid?.()) return undefined
  const lock = lstatSync(lockFileOf(path), { throwIfNoEntry: false })
  return lock && Date.now() - lock.mtimeMs
}
