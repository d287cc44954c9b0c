import { findSourceMap, SourceMap, type SourceMapPayload } from 'node:module'
import { fileURLToPath } from 'node:url'
import type { Position } from '../modules/source-maps.ts'

/** Where vitest 4 and vitest 3 keep the source maps of the modules that they have compiled. */
interface VitestWorker {
  readonly evaluatedModules?: { getModuleSourceMapById?(file: string): { readonly map: SourceMapPayload } | null }
  readonly moduleCache?: { getSourceMap?(file: string): SourceMapPayload | null }
}

const parsedMaps = new WeakMap<SourceMapPayload, SourceMap>()

/** Maps a position in a file that the test runner or one of Node's loaders has compiled to its source. */
export function hostPosition(file: string, line: number, column: number): Position {
  const entry = sourceMapOf(file)?.findEntry(line - 1, column - 1)
  if (entry === undefined || !('originalLine' in entry)) return { file, line, column }
  const source = entry.originalSource.startsWith('file:') ? fileURLToPath(entry.originalSource) : file
  return { file: source, line: entry.originalLine + 1, column: entry.originalColumn + 1 }
}

function sourceMapOf(file: string): SourceMap | undefined {
  const { evaluatedModules, moduleCache } = (Reflect.get(globalThis, '__vitest_worker__') ?? {}) as VitestWorker
  const payload = evaluatedModules?.getModuleSourceMapById?.(file)?.map ?? moduleCache?.getSourceMap?.(file)
  if (!payload) return findSourceMap(file)
  if (!parsedMaps.has(payload)) parsedMaps.set(payload, new SourceMap(payload))
  return parsedMaps.get(payload)
}
