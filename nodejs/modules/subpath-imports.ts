import { existsSync, readFileSync } from 'node:fs'
import { isBuiltin } from 'node:module'
import { dirname, join, relative, resolve } from 'node:path'
import { isInside, Place } from '../helpers/place.ts'
import { resolveFile } from './resolve-file.ts'
import { tsconfigOf } from './tsconfig.ts'
import { decodeSource } from './decode-source.ts'

/** By importing folder, specifier and kind of import. Every restart asks again. */
const builtins = new Map<string, string | undefined>()

/** The built-in module to which the nearest package.json maps `#name`, if it does. */
export function builtinOfSubpathImport(from: string, specifier: string, isImport: boolean): string | undefined {
  if (!specifier.startsWith('#')) return undefined
  let folder = dirname(from)
  const key = JSON.stringify([folder, specifier, isImport])
  if (!builtins.has(key)) {
    while (!existsSync(join(folder, 'package.json')) && folder !== dirname(folder)) folder = dirname(folder)
    const [target] = mappedTargets(join(folder, 'package.json'), specifier, [isImport ? 'import' : 'require'])
    builtins.set(key, target !== undefined && isBuiltin(target) ? target : undefined)
  }
  return builtins.get(key)
}

/** Resolves `#name` as TypeScript does: a target in package.json may name the output of a source file. */
export function resolveSubpathImport(from: string, specifier: string, isImport: boolean): string | undefined {
  const { root } = new Place(from)
  const manifest = join(root, 'package.json')
  const config = tsconfigOf(from)
  const { outDir, rootDir, customConditions = [] } = config?.options ?? {}
  const conditions = [isImport ? 'import' : 'require', ...(customConditions as string[])]
  const base = dirname(config?.path ?? manifest)
  const output = resolve(base, String(outDir ?? 'dist'))
  return mappedTargets(manifest, specifier, conditions)
    .map((target) => resolve(root, target))
    .flatMap((path) => {
      const sources = isInside(output, path) ? [rootDir ?? ['src', '.']].flat() : []
      return [path, ...sources.map((folder) => resolve(base, String(folder), relative(output, path)))]
    })
    .map((path) => resolveFile(path))
    .find((file) => file !== undefined)
}

function mappedTargets(manifest: string, specifier: string, conditions: readonly string[]): readonly string[] {
  if (!existsSync(manifest)) return []
  const { imports = {} } = JSON.parse(decodeSource(readFileSync(manifest), manifest)) as {
    imports?: Record<string, unknown>
  }
  const patterns = Object.keys(imports).sort((a, b) => b.indexOf('*') - a.indexOf('*') || b.length - a.length)
  const key = specifier in imports ? specifier : patterns.find((one) => matchOf(one, specifier) !== undefined)
  if (key === undefined) return []
  return targetsOf(imports[key], ['node', 'default', ...conditions]).map((target) =>
    target.split('*').join(matchOf(key, specifier)),
  )
}

function matchOf(pattern: string, specifier: string): string | undefined {
  const [before = '', after] = pattern.split('*')
  if (after === undefined || !specifier.startsWith(before) || !specifier.endsWith(after)) return undefined
  return specifier.slice(before.length, specifier.length - after.length)
}

function targetsOf(target: unknown, conditions: readonly string[]): readonly string[] {
  if (typeof target === 'string') return [target]
  return Object.entries(target ?? {}).flatMap(([name, inner]) =>
    Array.isArray(target) || conditions.includes(name) ? targetsOf(inner, conditions) : [],
  )
}
