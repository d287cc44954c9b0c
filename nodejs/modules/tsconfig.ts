import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join, resolve } from 'node:path'
import type * as GetTsconfig from 'get-tsconfig'
import { CompileError } from './compile-error.ts'
import { isInPackage, resolveFile, TYPESCRIPT_OR_JSX } from './resolve-file.ts'
import { asOwnWork } from '../helpers/own-work.ts'

/** A `tsconfig.json` or `jsconfig.json`, merged with the files that it extends. */
export interface Tsconfig {
  readonly path: string
  readonly options: Readonly<Record<string, unknown>>
  readonly references: readonly string[]
  /** The paths that `paths` and `baseUrl` suggest for a specifier. */
  candidates(specifier: string): readonly string[]
  includes(file: string): boolean
}

const nearest = new Map<string, string | undefined>()
const parsed = new Map<string, Tsconfig>()

/** The configuration that applies to a file: the nearest one, or the project that it references for this file. */
export function tsconfigOf(file: string): Tsconfig | undefined {
  const path = isInPackage(file) ? undefined : findFrom(dirname(file))
  if (path === undefined) return undefined
  try {
    const config = read(path)
    if (config.references.length === 0 || config.includes(file)) return config
    return config.references.map(read).find((referenced) => referenced.includes(file)) ?? config
  } catch (error) {
    // JavaScript needs no tsconfig.json, so ignore a broken one, such as one that extends a missing package.
    if (TYPESCRIPT_OR_JSX.test(file)) throw error
    return undefined
  }
}

/** The file that a specifier such as `@/lib/price` stands for, according to `paths` and `baseUrl`. */
export function resolveAlias(from: string, specifier: string): string | undefined {
  const files = tsconfigOf(from)?.candidates(specifier).map(resolveFile)
  // Entries such as `"*": ["node_modules/*", "types/*"]` only help the type checker.
  return files?.find(
    (file) =>
      file !== undefined &&
      !isInPackage(file) &&
      !/\.d\.[cm]?ts$/.test(file) &&
      (!file.endsWith('.json') || specifier.endsWith('.json')),
  )
}

function findFrom(folder: string): string | undefined {
  if (!nearest.has(folder)) {
    const here = ['tsconfig.json', 'jsconfig.json'].map((name) => join(folder, name)).find(existsSync)
    nearest.set(folder, here ?? (folder === dirname(folder) ? undefined : findFrom(dirname(folder))))
  }
  return nearest.get(folder)
}

function read(path: string): Tsconfig {
  let config = parsed.get(path)
  if (config === undefined) parsed.set(path, (config = parse(path)))
  return config
}

function parse(path: string): Tsconfig {
  const library = asOwnWork(() => createRequire(import.meta.url)('get-tsconfig')) as typeof GetTsconfig
  try {
    if (readFileSync(path).includes(0)) throw new Error('The file is in UTF-16. Save it as UTF-8.')
    const config = library.parseTsconfig(path)
    return {
      path,
      options: { ...config.compilerOptions },
      references: (config.references ?? [])
        .map((reference) => resolve(path, '..', reference.path))
        .map((target) => (target.endsWith('.json') ? target : join(target, 'tsconfig.json')))
        .filter(existsSync),
      candidates: library.createPathsMatcher({ path, config }) ?? (() => []),
      includes: (file) => library.createFilesMatcher({ path, config })(file) !== undefined,
    }
  } catch (error) {
    throw new CompileError((error as Error).message, path, 1, 1)
  }
}
