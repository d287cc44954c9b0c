import type { SimulatedNode } from '../../../sim/node/node.ts'

/** Files by their absolute paths. As on a simulated disk, a path that ends with a slash is a folder. */
export type Files = ReadonlyMap<string, Uint8Array>

/** The directory of the cluster on every host. */
export const DIRECTORY = '/srv/cluster'

/** What a host's disk holds now. `given` are the files with which it began. */
export function readFiles(node: SimulatedNode, given: Files): Files {
  const { disk } = node
  const unchanged = [...given].filter(([path]) => disk.seeded?.has(path) !== true)
  const written = disk.paths.map((path) => [path, node.readBytes(path)!] as const)
  return new Map([...unchanged, ...written])
}

export function filesUnder(files: Files, ...folders: readonly string[]): Files {
  return new Map([...files].filter(([path]) => folders.some((folder) => path.startsWith(`${folder}/`))))
}

/** What the manual says to copy to the host of a node: the configuration, and the node's own data. */
export function filesOfNode(files: Files, node: string, directory: string = DIRECTORY): Files {
  return filesUnder(files, `${directory}/configuration`, `${directory}/data/${node}`)
}

export function textIn(files: Files, path: string): string | undefined {
  const bytes = files.get(path)
  return bytes && Buffer.from(bytes).toString()
}

/** A file of the cluster's configuration, which must exist. */
export function configurationIn(files: Files, name: string, directory: string = DIRECTORY): string {
  const text = textIn(files, `${directory}/configuration/${name}`)
  if (text === undefined) throw new Error(`${directory}/configuration/${name} is missing`)
  return text
}
