import { existsSync, readdirSync, realpathSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { type Document, parseDocument } from 'yaml'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { isInPackage } from '../../nodejs/modules/resolve-file.ts'
import { readText } from '../../runtime/text/read-text.ts'

/** The fields of package.json that `petrel init` reads. */
export interface PackageFile {
  readonly version?: string
  readonly type?: string
  readonly packageManager?: string
  readonly workspaces?: readonly string[] | { readonly packages?: readonly string[] }
  readonly main?: string
  readonly scripts?: Readonly<Record<string, string>>
  readonly dependencies?: Readonly<Record<string, string>>
  readonly devDependencies?: Readonly<Record<string, string>>
  readonly peerDependencies?: Readonly<Record<string, string>>
  readonly prisma?: { readonly schema?: string }
}

export function readPackage(root: string): PackageFile | undefined {
  const path = join(root, 'package.json')
  if (!existsSync(path)) return undefined
  try {
    return JSON.parse(readText(path)) as PackageFile
  } catch (error) {
    throw new UsageError(
      'bad-package',
      `${path} is not valid JSON (${(error as Error).message}). Fix it and run petrel init again.`,
    )
  }
}

export function readYaml(path: string): unknown {
  return readYamlDocument(path).value
}

/** The document keeps the tags, which the value lacks. */
export function readYamlDocument(path: string): { readonly document: Document; readonly value: unknown } {
  try {
    const document = parseDocument(readText(path), { merge: true, logLevel: 'error' })
    if (document.errors.length > 0) throw document.errors[0]
    return { document, value: document.toJS() ?? {} }
  } catch (error) {
    const reason = (error as Error).message.split('\n')[0]
    throw new UsageError('bad-package', `${path} is not valid YAML (${reason}). Fix it and run petrel init again.`)
  }
}

/** Looks for a path in the node_modules directories from `folder` upwards. */
export function installed(folder: string, name: string): string | undefined {
  const path = join(folder, 'node_modules', name)
  if (existsSync(path)) return path
  return folder === dirname(folder) ? undefined : installed(dirname(folder), name)
}

/** A folder and those above it, nearest first. */
export function foldersUpFrom(folder: string): readonly string[] {
  return folder === dirname(folder) ? [folder] : [folder, ...foldersUpFrom(dirname(folder))]
}

/** The major version of a package that the project lists: the installed one, or else the first number of its range. */
export function majorVersionOf(root: string, project: PackageFile | undefined, name: string): number | undefined {
  const range = { ...project?.dependencies, ...project?.devDependencies }[name]
  if (range === undefined) return undefined
  const folder = installed(root, name)
  const version = (folder === undefined ? undefined : readPackage(folder)?.version) ?? range
  const major = /^[\^~=v]?(\d+)/.exec(version)?.[1]
  return major === undefined ? undefined : Number(major)
}

/** The folder of a package, and those of the workspace packages that it uses. */
export function usedPackages(root: string): readonly string[] {
  const folders = new Set([root])
  for (const folder of folders)
    for (const name of Object.keys(readPackage(folder)?.dependencies ?? {})) {
      const path = installed(folder, name)
      if (path !== undefined && !isInPackage(realpathSync(path))) folders.add(realpathSync(path))
    }
  return [...folders]
}

/** The dependencies of a package, including those of the workspace packages that it uses. */
export function dependenciesOf(root: string): ReadonlySet<string> {
  return new Set(usedPackages(root).flatMap((folder) => Object.keys(readPackage(folder)?.dependencies ?? {})))
}

/** The packages of a workspace that have a start script. */
export function startablePackages(root: string): readonly string[] {
  const pnpm = join(root, 'pnpm-workspace.yaml')
  const listed =
    (existsSync(pnpm) ? (readYaml(pnpm) as PackageFile['workspaces']) : readPackage(root)?.workspaces) ?? []
  return ('length' in listed ? listed : (listed.packages ?? []))
    .flatMap((pattern) => {
      const folder = join(root, pattern.replace(/\*.*/, ''))
      return pattern.includes('*') && existsSync(folder)
        ? readdirSync(folder).map((name) => join(folder, name))
        : folder
    })
    .filter((folder) => readPackage(folder)?.scripts?.['start'] !== undefined)
}
