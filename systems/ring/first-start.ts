import { join } from 'node:path'
import { diskFolderOf } from '../../runtime/host/data/disk-image.ts'
import type { OpenSystem } from './system.ts'
import { pathExists } from '../../runtime/disk/io-error.ts'

/** Setup puts this empty file in the first node's data directory. It allows the node to create the ring, once. */
export const FOUNDER_FILE = 'creates-ring'

export function hasRun({ journalPath }: OpenSystem, dataDirectory: string): boolean {
  return pathExists(join(diskFolderOf(dataDirectory), journalPath))
}
