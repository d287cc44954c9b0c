import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { diskFolderOf } from '../../../runtime/host/data/disk-image.ts'
import { FOUNDER_FILE } from '../first-start.ts'
import type { AnySystem } from '../system/system.ts'
import { hasFounders } from './founders.ts'

/**
 * Release 0.3.0 did not record whether it was restoring. Returns true if the disks that it left in `staging` prove that
 * it was not. A failure before the first disk was complete leaves no proof.
 */
export function isFromPlainSetup(staging: string, system: AnySystem): boolean {
  return readdirSync(staging).some((id) => {
    const folder = join(staging, id)
    // A restored ring has no founder.
    if (system.membership === 'open') return existsSync(join(folder, FOUNDER_FILE))
    // The founders are written after the disk, and a restored server's journal is longer than a new one's.
    return (
      hasFounders(folder) &&
      [...system.disk(id)].every(([path, bytes]) => holds(join(diskFolderOf(folder), path), bytes))
    )
  })
}

function holds(file: string, bytes: Uint8Array): boolean {
  return existsSync(file) && readFileSync(file).equals(bytes)
}
