/** Notices a changed dependency, which the code hash does not, because hosts that share a sweep install different packages. */
import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { TokenContent } from '../../explore/run/token-content.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { digestOf } from '../../runtime/installation/code-hash.ts'

/** By `node_modules` folder. */
const installed = new Map<string, readonly string[]>()

/**
 * Hashes the versions of the packages that a user's scenario can import, and the files that its async nodes have
 * loaded, to 7 hex digits. The files show a patched or linked package, whose version stays the same.
 */
export function dependencyHash({ definedIn, asyncNodes, sourceFiles = [] }: Scenario): string | undefined {
  if (definedIn === undefined) return undefined
  const folders = new Set([definedIn, ...sourceFiles].flatMap(listPackageFolders))
  const versions = [...new Set([...folders].flatMap(listVersions))].sort()
  const loaded = (asyncNodes?.listLoadedFiles?.() ?? []).filter((path) => existsSync(path))
  // Sorted by content, because paths differ between hosts and package managers.
  const contents = loaded.map((path) => digestOf([path]).toString('hex')).sort()
  return createHash('sha256')
    .update(JSON.stringify([versions, contents]))
    .digest('hex')
    .slice(0, 7)
}

/** Says what has changed since a token was recorded. Undefined if its run must repeat exactly. */
export function describeChange(scenario: Scenario, content: TokenContent, code: string): string | undefined {
  if (content.code !== code) return `the code has changed since the token was recorded (${content.code}, now ${code})`
  if (content.dependencies === undefined || content.dependencies === dependencyHash(scenario)) return undefined
  return 'a dependency, or a file that the scenario loads, has changed since the token was recorded'
}

/** The `node_modules` folders in which Node looks for the imports of a file. */
function listPackageFolders(file: string): readonly string[] {
  const folder = dirname(file)
  return folder === file ? [] : [join(folder, 'node_modules'), ...listPackageFolders(folder)]
}

function listVersions(folder: string): readonly string[] {
  if (!installed.has(folder)) installed.set(folder, existsSync(folder) ? readVersions(folder) : [])
  return installed.get(folder)!
}

function readVersions(folder: string): readonly string[] {
  return readdirSync(folder).flatMap((name) => {
    const path = join(folder, name)
    // pnpm links only the direct dependencies here, and the others in its own folder.
    if (name === '.pnpm') return listVersions(join(path, 'node_modules'))
    if (name.startsWith('@')) return readVersions(path)
    const version = name.startsWith('.') ? undefined : readVersion(path)
    // Petrel's own code is in the code hash. Where it is linked, its folder has all its development tools.
    const nested = version === undefined || name === 'petrel' ? [] : listVersions(join(path, 'node_modules'))
    return version === undefined ? [] : [`${name}@${version}`, ...nested]
  })
}

/** Undefined for a folder that is no package, and for a package that only some platforms install. */
function readVersion(packageFolder: string): string | undefined {
  try {
    const { version, os, cpu } = JSON.parse(readFileSync(join(packageFolder, 'package.json'), 'utf8'))
    return (os ?? cpu) === undefined ? String(version) : undefined
  } catch {
    return undefined
  }
}
