/** Copies installed packages into the build context of an image, so that the build needs no npm registry. */
import { cpSync, readFileSync, realpathSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { pathExists } from '../../runtime/disk/io-error.ts'

/** Types and source maps are much of the packages' size, and are never loaded. */
const UNUSED_FILE = /\.(d\.[cm]?ts|[cm]?[jt]s\.map)$/

interface Manifest {
  readonly dependencies?: Readonly<Record<string, string>>
  readonly optionalDependencies?: Readonly<Record<string, string>>
  readonly peerDependencies?: Readonly<Record<string, string>>
  readonly peerDependenciesMeta?: Readonly<Record<string, { readonly optional?: boolean }>>
}

/**
 * Copies the packages that `source` imports into the `node_modules` of its copy, and then theirs.
 *
 * @param inherited the original folder of each package that `target` already finds in a parent folder
 * @param provided the packages that the image has elsewhere
 */
export function copyPackages(
  names: readonly string[],
  source: string,
  target: string,
  inherited: ReadonlyMap<string, string>,
  provided: readonly string[] = [],
): void {
  const wanted = names.filter((name) => !provided.includes(name))
  const needed = wanted.map((name) => [name, findPackage(name, source)] as const)
  const visible = new Map([...inherited, ...needed])
  for (const [name, folder] of needed) {
    if (inherited.get(name) === folder) continue
    const copy = join(target, 'node_modules', name)
    copyCode(folder, copy)
    copyPackages(dependenciesOf(folder), folder, copy, visible, provided)
  }
}

export function dependenciesOf(folder: string): readonly string[] {
  const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest
  const peers = Object.keys(manifest.peerDependencies ?? {})
  const requiredPeers = peers.filter((name) => manifest.peerDependenciesMeta?.[name]?.optional !== true)
  // A package often has its binary for each platform in an optional dependency.
  const optional = Object.keys(manifest.optionalDependencies ?? {})
  const required = Object.keys(manifest.dependencies ?? {}).filter((name) => !optional.includes(name))
  return [...required, ...requiredPeers, ...optional.filter((name) => isInstalled(name, folder))]
}

function findFolder(name: string, importer: string): string | undefined {
  // The slash keeps a package such as punycode from being taken for the built-in module.
  const parents = createRequire(join(importer, 'package.json')).resolve.paths(`${name}/`) ?? []
  return parents.map((parent) => join(parent, name)).find((path) => pathExists(join(path, 'package.json')))
}

export function isInstalled(name: string, importer: string): boolean {
  return findFolder(name, importer) !== undefined
}

function findPackage(name: string, importer: string): string {
  const folder = findFolder(name, importer)
  if (folder !== undefined) return realpathSync(folder)
  throw new UsageError('no-package', `The image needs the package ${name}. Run npm install ${name}.`)
}

export function copyCode(source: string, target: string): void {
  const filter = (path: string): boolean => path !== join(source, 'node_modules') && !UNUSED_FILE.test(path)
  cpSync(source, target, { recursive: true, dereference: true, filter })
}
