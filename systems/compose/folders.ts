/** Mounts the host's folders into the nodes that watch them. */
import { createHash } from 'node:crypto'
import { posix } from 'node:path'
import { HOST_FOLDER_VARIABLE } from './inside.ts'
import type { PetrelService } from '../cluster/system/containers.ts'

/** Enough to tell a user's folders apart. */
const NAME_LENGTH = 12

/** @param folder an absolute path on the host */
export function watching(node: PetrelService, folder: string): PetrelService {
  // A node takes other files at the same path for an unmounted disk, so each folder needs a path of its own.
  const target = posix.join('/folders', createHash('sha256').update(folder).digest('hex').slice(0, NAME_LENGTH))
  // Compose would substitute variables.
  const source = folder.replaceAll('$', () => '$$')
  const mount = {
    type: 'bind',
    source,
    target,
    read_only: true,
    bind: { create_host_path: false },
  }
  const attributes = { ...node.attributes, environment: { [HOST_FOLDER_VARIABLE]: source } }
  return { ...node, command: [...node.command, '--folder', target], mounts: [mount], attributes }
}
