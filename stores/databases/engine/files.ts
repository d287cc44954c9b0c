import fs from 'node:fs'
import { deserialize, serialize } from 'node:v8'
import { giveToServer } from './directories.ts'
import { cachedFile, type Installation } from './installation.ts'

/** The contents of a directory. On disk, a modification time of 0 marks a file that still has these contents. */
export type Tree = Map<string, Tree | Uint8Array>

/** PostgreSQL maps these files into memory, and writing to memory does not reliably update the modification time. */
const MAPPED = '/pg_dynshmem'

const cachedTrees = new Map<string, Tree>()

/** The empty data directory of a server, which takes seconds to create. */
export function cachedTree(installation: Installation, options: unknown, create: () => Tree): Tree {
  const { size, mtimeMs } = fs.statSync(installation.server)
  const path = cachedFile('cluster', [installation, size, mtimeMs, options], (to) =>
    fs.writeFileSync(to, serialize(create())),
  )
  if (!cachedTrees.has(path)) cachedTrees.set(path, deserialize(fs.readFileSync(path)) as Tree)
  return cachedTrees.get(path)!
}

/** Reads a directory. Unchanged files are taken from `known`. */
export function readTree(directory: string, known?: Tree): Tree {
  const tree: Tree = new Map()
  for (const name of fs.readdirSync(directory)) {
    const path = `${directory}/${name}`
    const status = fs.lstatSync(path)
    const before = known?.get(name)
    if (status.isDirectory()) tree.set(name, readTree(path, before as Tree | undefined))
    else tree.set(name, status.mtimeMs === 0 && before !== undefined ? before : fs.readFileSync(path))
    if (status.mtimeMs !== 0) fs.utimesSync(path, 0, 0)
  }
  return tree
}

/** Makes a directory equal to the tree. Files are rewritten in place, because frozen processes have some of them open. */
export function restoreTree(directory: string, tree: Tree): void {
  const status = fs.statSync(directory, { throwIfNoEntry: false })
  const hasSameNames = status?.mtimeMs === 0
  // The first connection to a PostgreSQL database creates this file, so without it nobody has touched the database.
  if (hasSameNames && /\/base\/\d+$/.test(directory) && !tree.has('pg_internal.init')) return
  if (status === undefined) {
    fs.mkdirSync(directory, 0o700)
    giveToServer(directory)
  } else if (!hasSameNames)
    for (const name of fs.readdirSync(directory))
      if (!tree.has(name)) fs.rmSync(`${directory}/${name}`, { recursive: true })
  for (const [name, content] of tree) {
    const path = `${directory}/${name}`
    if (!ArrayBuffer.isView(content)) restoreTree(path, content)
    else if (
      status === undefined ||
      directory.endsWith(MAPPED) ||
      fs.statSync(path, { throwIfNoEntry: false })?.mtimeMs !== 0
    )
      restoreFile(path, content)
  }
  if (!hasSameNames) fs.utimesSync(directory, 0, 0)
}

function restoreFile(path: string, content: Uint8Array): void {
  const fd = fs.openSync(path, fs.constants.O_WRONLY | fs.constants.O_CREAT | fs.constants.O_NOFOLLOW, 0o600)
  try {
    fs.writeFileSync(fd, content)
    fs.ftruncateSync(fd, content.length)
    fs.futimesSync(fd, 0, 0)
  } finally {
    fs.closeSync(fd)
  }
  giveToServer(path)
}
