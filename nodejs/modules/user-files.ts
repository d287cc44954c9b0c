import { existsSync, readFileSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { resolveFile } from './resolve-file.ts'
import { resolveAlias, tsconfigOf } from './tsconfig.ts'

/** `from './a.ts'`, `import './a.ts'`, `import('./a.ts')`, `require('./a')`, `nodeProgram('./a.ts')`, `program: './a.ts'`. */
const IMPORT = /\b(?:from|import|require|nodeProgram|nodeClient|program:)\s*\(?\s*(['"])([^'"\n]+)\1/g

/**
 * A file and all it imports by relative paths or tsconfig aliases, directly or not, sorted: the user's own code,
 * without packages. It scans the source text, so it also works for code that fails to load, but misses computed paths.
 */
export function userFiles(entry: string): readonly string[] {
  const found = new Set<string>()
  const pending = [resolve(entry)]
  for (let path = pending.pop(); path !== undefined; path = pending.pop()) {
    if (found.has(path) || !existsSync(path)) continue
    found.add(path)
    pending.push(...importsOf(path))
  }
  return [...found].sort()
}

/** Caches resolved imports. Every test of a file needs the same ones, and resolving costs far more than reading. */
const known = new Map<string, { readonly text: string; readonly imports: readonly string[] }>()

function importsOf(path: string): readonly string[] {
  const text = readFileSync(path, 'utf8')
  const before = known.get(path)
  if (before?.text === text) return before.imports
  const imports = [...text.matchAll(IMPORT)].flatMap(
    ([, , specifier = '']) =>
      (/^\.\.?(?:\/|$)/.test(specifier) ? resolveFile(resolve(dirname(path), specifier)) : aliased(path, specifier)) ??
      [],
  )
  known.set(path, { text, imports })
  return imports
}

/** The names of the packages that a file imports, according to its text. */
export function importedPackages(path: string): readonly string[] {
  const specifiers = [...readFileSync(path, 'utf8').matchAll(IMPORT)].map(([, , specifier]) => specifier!)
  const bare = specifiers.filter((specifier) => aliased(path, specifier) === undefined)
  return bare.flatMap((specifier) => /^(?:@[\w.-]+\/)?\w[\w.:-]*/.exec(specifier)?.[0] ?? [])
}

/** Resolves a tsconfig alias. Errors are ignored here, and reported if a Node.js program needs the file. */
function aliased(from: string, specifier: string): string | undefined {
  try {
    return resolveAlias(from, specifier)
  } catch {
    return undefined
  }
}

/** The files in a scenario's code hash. A script test knows all of its own, and so hashes alike wherever it is loaded. */
export function filesOf({ scripted, sourceFiles = [] }: Scenario, imported: readonly string[]): readonly string[] {
  const configs = sourceFiles.flatMap((file) => tsconfigOf(file)?.path ?? [])
  return [
    ...new Set([...configs, ...(scripted === true ? [] : imported), ...sourceFiles.flatMap((file) => userFiles(file))]),
  ]
}
