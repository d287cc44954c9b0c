import type { FileName } from './version.ts'

/** A folder on a node, including its subfolders. An empty path means all of the node's files. */
export type Folder = FileName

export function isInAny(folders: readonly Folder[], { node, path }: FileName): boolean {
  return folders.some((folder) => folder.node === node && (folder.path === '' || path.startsWith(`${folder.path}/`)))
}
