import { existsSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'

/** Returns the folder of a package that the project can import. */
export function findInstalled(name: string): string | undefined {
  const folders = createRequire(join(process.cwd(), 'index.js')).resolve.paths('any') ?? []
  return folders.map((folder) => join(folder, name)).find((path) => existsSync(path))
}
