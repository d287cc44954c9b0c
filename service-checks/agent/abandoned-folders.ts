/** Removes the temporary folders of processes that were killed: those of the agent, and the copies of SQLite files. */
import { mkdirSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { hasNoLocalOwner, isFromThisMachine, newCopyName } from '../../stores/databases/relaying/copy-names.ts'

const AGENT_FOLDER = /^petrel-(?:test|record)-\w{6}$/
const OWNER_PREFIX = 'owner-'
/** The error codes for a folder that is another user's, or that another run has just removed. */
const EXPECTED_ERRORS = new Set(['EACCES', 'EPERM', 'ENOENT', 'ENOTDIR'])

/**
 * Records the owner of a folder in the name of a subfolder. The name of the folder has no room for its owner, because
 * the path of a Unix socket must be short.
 */
export function markOwner(folder: string): void {
  mkdirSync(join(folder, `${OWNER_PREFIX}${newCopyName()}`))
}

export function removeAbandonedFolders(parent: string): void {
  for (const name of readdirSync(parent)) {
    const folder = join(parent, name)
    try {
      const owner = AGENT_FOLDER.test(name) ? readOwner(folder) : name
      if (isFromThisMachine(owner) && hasNoLocalOwner(owner)) rmSync(folder, { recursive: true, force: true })
    } catch (error) {
      if (!EXPECTED_ERRORS.has((error as NodeJS.ErrnoException).code!)) throw error
    }
  }
}

function readOwner(folder: string): string {
  const marker = readdirSync(folder).find((name) => name.startsWith(OWNER_PREFIX))
  return marker?.slice(OWNER_PREFIX.length) ?? ''
}
