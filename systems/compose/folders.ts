/** Mounts the host's folders into the nodes that watch them. */
import { createHash } from 'node:crypto'
import { posix } from 'node:path'
import type { PetrelService } from './project.ts'

/** Enough to tell a user's folders apart. */
const NAME_LENGTH = 12

/** @param folder an absolute path on the host */
export function watching(node: PetrelService, folder: string): PetrelService {
  // A node takes other files at the same path for an unmounted disk, so each folder needs a path of its own.
  const target = posix.join('/folders', createHash('sha256').update(folder).digest('hex').slice(0, NAME_LENGTH))
  const mount = {
    type: 'bind',
    // Compose would substitute variables.
    source: folder.replaceAll('$', () => '$$'),
    target,
    read_only: true,
    bind: { create_host_path: false },
  }
  return { ...node, command: [...node.command, '--folder', target], mounts: [mount] }
}
