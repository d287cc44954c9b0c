/** The conditions on which all saved results depend. If one changes, the whole suite is checked again. */
import { existsSync, readdirSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { FileHashes } from '../../service-checks/in-suite/check/cache/file-hashes.ts'
import { hashSlowly } from '../../service-checks/in-suite/check/cache/result-cache.ts'
import type { SuiteRules } from '../../service-checks/in-suite/check/options.ts'

export type Conditions = Readonly<Record<'date' | 'node' | 'packages' | 'configuration' | 'options', string>>

const LOCKFILE = /^(?:package-lock\.json|npm-shrinkwrap\.json|pnpm-lock\.yaml|yarn\.lock|bun\.lockb?)$/
/**
 * Matches the names of configuration files. A runner reads configuration files in its main process, where no request
 * shows them to be inputs.
 */
const CONFIGURATION = /^(?:package\.json|tsconfig.*\.json|(?:jest|vite|vitest|babel)[.-].*|\.(?:mocha|babel|swc)rc.*)$/
/** A saved result holds for its requests and rows, however many workers have sent them. */
const WORKER_COUNT = /^--(?:maxWorkers|max-workers|test-concurrency|jobs)=/

function listFolder(folder: string, pattern = /^/): string[] {
  const names = existsSync(folder) ? readdirSync(folder) : []
  return names.filter((name) => pattern.test(name)).map((name) => join(folder, name))
}

/** The working directory, and the folders above it up to the root of its repository. */
function listProjectFolders(root: string): string[] {
  const folders = [resolve('.')]
  while (folders.at(-1)!.length > root.length) folders.push(dirname(folders.at(-1)!))
  return folders
}

function listInstalledManifests(folder: string): string[] {
  const modules = join(folder, 'node_modules')
  const scoped = listFolder(modules, /^@/).flatMap((scope) => listFolder(scope))
  return [...listFolder(modules, /^\w/), ...scoped].map((path) => join(path, 'package.json'))
}

/** A handler may branch on the date, as for an offer that ends, in UTC or in local time. */
function describeToday(): string {
  const now = new Date()
  return `${now.toISOString().split('T')[0]} ${now.toDateString()}`
}

export function readConditions(root: string, command: readonly string[], rules: SuiteRules): Conditions {
  const files = new FileHashes(root)
  const folders = listProjectFolders(root)
  const lockfiles = folders.flatMap((folder) => listFolder(folder, LOCKFILE))
  const packages = lockfiles.length > 0 ? lockfiles : folders.flatMap(listInstalledManifests)
  const patches = folders.flatMap((folder) => listFolder(join(folder, 'patches')))
  // Selecting routes does not change the result of any route.
  const options = { ...rules, routes: undefined, exclude: undefined, shard: undefined }
  const portableCommand = command.filter((word) => !WORKER_COUNT.test(word)).map((word) => word.replaceAll(root, ''))
  return {
    date: describeToday(),
    node: [process.version, process.platform, process.arch].join(' '),
    packages: files.hashAll([...packages, ...patches]),
    configuration: files.hashAll(folders.flatMap((folder) => listFolder(folder, CONFIGURATION))),
    options: hashSlowly(JSON.stringify([options, portableCommand])),
  }
}
