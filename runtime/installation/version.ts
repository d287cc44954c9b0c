import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

/** The folder of Petrel's package.json, which is beside the sources or above the built files. */
export function packageRoot(): string {
  const [ofSources, ofBuild] = ['../../', '../../../'].map((path) => fileURLToPath(new URL(path, import.meta.url)))
  return existsSync(join(ofSources!, 'package.json')) ? ofSources! : ofBuild!
}

export function petrelVersion(): string {
  const path = join(packageRoot(), 'package.json')
  return existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as { readonly version: string }).version : 'unknown'
}
