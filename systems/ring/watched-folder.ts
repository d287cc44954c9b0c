import { realpathSync, statSync } from 'node:fs'
import { basename, dirname, isAbsolute, join, relative, sep } from 'node:path'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { warn } from '../../runner/terminal/output.ts'
import type { Layout } from '../cluster/layout.ts'
import { CONTAINER_USER_ID } from '../compose/image.ts'
import type { OpenSystem } from './system.ts'
import type { NodeRole } from '../cluster/system/options.ts'
import { pathExists } from '../../runtime/disk/io-error.ts'

interface FolderOptions {
  readonly folder?: string
  readonly role?: NodeRole
}

/**
 * A missing folder is probably a typo, unless a node has watched it before. Then its disk may be unmounted, and the
 * node starts anyway.
 */
export function refuseFolder(
  system: OpenSystem,
  { folder, role }: FolderOptions,
  dataDirectories: readonly string[],
): void {
  if (role === 'gateway' && folder !== undefined) {
    throw new UsageError('no-files', 'A gateway stores no files. Use --folder on another node.')
  }
  if (folder === undefined) return
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() === true) {
    const path = realpathSync(folder)
    const isOwnData = dataDirectories.some((directory) => contains(realPathOf(directory), path))
    if (!isOwnData && system.watching?.isPrivate(path) !== true) return
    throw new UsageError(
      'bad-folder',
      `--folder ${folder} holds the keys or the data of a cluster. Choose another folder.`,
    )
  }
  if (dataDirectories.some((directory) => system.watching?.hasWatched(directory, folder) === true)) return
  throw new UsageError('no-folder', `--folder ${folder}: there is no such folder.`)
}

/** Checks the folders of `setup --compose --folder`, and returns their real paths. */
export function foldersToMount(
  layout: Layout,
  system: OpenSystem,
  { folder: folders = [] }: { readonly folder?: readonly string[] },
  nodes: number,
): readonly string[] {
  for (const folder of folders) refuseFolder(system, { folder }, [])
  if (folders.length > nodes)
    throw new UsageError('bad-option', `A node watches one folder. Add --nodes ${folders.length}.`)
  return folders.map((folder) => {
    const path = realpathSync(folder)
    if (contains(path, realPathOf(layout.configuration)))
      throw new UsageError(
        'bad-folder',
        `--folder ${folder} contains the cluster key, which every user could then download. Choose a --directory outside it.`,
      )
    if (!isReadableInContainers(path))
      warn(`The nodes run as user ${CONTAINER_USER_ID}, who may not be allowed to read ${folder}.`)
    return path
  })
}

function contains(folder: string, path: string): boolean {
  const way = relative(folder, path)
  return way.split(sep)[0] !== '..' && !isAbsolute(way)
}

/** Resolves the links in a path whose end need not exist yet. */
function realPathOf(path: string): string {
  return pathExists(path) ? realpathSync(path) : join(realPathOf(dirname(path)), basename(path))
}

/** On other platforms the engine runs in a virtual machine, which maps the owners. */
function isReadableInContainers(folder: string): boolean {
  const { uid, gid, mode } = statSync(folder)
  const readAndEnter = uid === CONTAINER_USER_ID ? 0o500 : gid === CONTAINER_USER_ID ? 0o050 : 0o005
  return process.platform !== 'linux' || (mode & readAndEnter) === readAndEnter
}
