import { existsSync, readFileSync, realpathSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join, posix } from 'node:path'
import { isInPackage, resolveFile } from './resolve-file.ts'

const SPECIFIER = /^((?:@[^/]+\/)?[^./#][^/]*)(\/.*)?$/

/**
 * Says what is missing if the specifier names a package of the workspace whose entry file does not exist. Node would
 * blame its "exports".
 */
export function unbuiltPackageText(from: string, specifier: string): string | undefined {
  const [, name, subpath = ''] = SPECIFIER.exec(specifier) ?? []
  if (name === undefined || isInPackage(from)) return undefined
  const manifest = (createRequire(from).resolve.paths(name) ?? [])
    .map((folder) => join(folder, name, 'package.json'))
    .find((path) => existsSync(path))
  if (manifest === undefined || isInPackage(realpathSync(manifest))) return undefined
  const { exports, main } = JSON.parse(readFileSync(manifest, 'utf8')) as { exports?: unknown; main?: string }
  const whole = subpath === '' ? (exports ?? main) : undefined
  const targets = targetsOf(Object(exports)[`.${subpath}`] ?? whole)
  if (targets.length === 0 || targets.some((target) => resolveFile(join(manifest, '..', target)))) return undefined
  return `Cannot find module '${specifier}': ${posix.normalize(targets[0]!)} of the package ${name} is missing. Build that package first.`
}

function targetsOf(entry: unknown): string[] {
  if (typeof entry === 'string') return [entry]
  const conditions = Object.entries(entry ?? {}).filter(([key]) => /^(?:node|import|require|default|\d+)$/.test(key))
  return conditions.flatMap(([, value]) => targetsOf(value))
}
