/** Copies a user's system into the build context of the image: the files that it imports, and the packages that they do. */
import { cpSync, globSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { isBuiltin } from 'node:module'
import { dirname, join, relative, sep } from 'node:path'
import { importedPackages, userFiles } from '../../nodejs/modules/user-files.ts'
import { tsconfigOf } from '../../nodejs/modules/tsconfig.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { copyPackages, isInstalled } from './packages.ts'
import { pathExists } from '../../runtime/disk/io-error.ts'

export const APPLICATION_FOLDER = 'application'

/** The image has this as its configuration, so that commands in a container need no `--config`. */
const CONFIG_FILE = 'petrel.config.mjs'
const CODE_FOLDER = 'code'

/** Nothing else of the project is copied, so its keys, its data and its `.env` cannot end up in a layer. */
export function writeApplication(imageFolder: string, entry: string): void {
  const target = join(imageFolder, APPLICATION_FOLDER)
  const sources = userFiles(entry)
  const files = new Set([...sources, ...sources.flatMap(settingsOf)])
  const root = [...files].map((file) => dirname(file)).reduce(commonFolder)
  const copyOf = (path: string): string => join(target, CODE_FOLDER, relative(root, path))
  rmSync(target, { recursive: true, force: true })
  for (const file of files) cpSync(file, copyOf(file), { dereference: true })
  for (const [project, own] of Map.groupBy(sources, (file) =>
    dirname(findManifest(file) ?? join(root, 'package.json')),
  )) {
    const names = new Set(own.flatMap(importedPackages).filter((name) => name !== 'petrel' && !isBuiltin(name)))
    // The scan also finds imports of types and in comments, whose packages need not be installed.
    const installed = [...names].filter((name) => isInstalled(name, project))
    copyPackages(installed, project, copyOf(project), new Map(), ['petrel'])
  }
  refuseForeignAddons(target)
  const specifier = JSON.stringify(`./${relative(target, copyOf(entry)).split(sep).join('/')}`)
  // The Dockerfile links Petrel into this folder.
  mkdirSync(join(target, 'node_modules'))
  const lines = [`import * as own from ${specifier}`, `export * from ${specifier}`, 'export default own.default', '']
  writeFileSync(join(target, CONFIG_FILE), lines.join('\n'))
}

/** The files that decide how a source file and its imports are loaded. */
function settingsOf(file: string): readonly string[] {
  return [findManifest(file), tsconfigOf(file)?.path].filter((path) => path !== undefined)
}

function findManifest(path: string): string | undefined {
  const folder = dirname(path)
  if (folder === path) return undefined
  const manifest = join(folder, 'package.json')
  return pathExists(manifest) ? manifest : findManifest(folder)
}

function commonFolder(one: string, other: string): string {
  return relative(one, other).split(sep)[0] === '..' ? commonFolder(dirname(one), other) : one
}

function refuseForeignAddons(folder: string): void {
  const [addon] = process.platform === 'linux' ? [] : globSync('**/*.node', { cwd: folder })
  if (addon === undefined) return
  throw new UsageError(
    'native-package',
    `${addon} was built for ${process.platform}, and would not load in a container. Run npm ci and petrel setup on Linux.`,
  )
}
