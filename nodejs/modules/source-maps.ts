import { existsSync, readFileSync } from 'node:fs'
import { SourceMap, type SourceMapPayload, type SourceMapping } from 'node:module'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { hiddenFromCoverage } from './coverage.ts'

/** Lines and columns start at 1. */
export interface Position {
  readonly file: string
  readonly line: number
  readonly column: number
}

/** A source map whose `sources` are file URLs. */
export interface Mappings {
  readonly sources: readonly string[]
  readonly mappings: string
}

const maps = new Map<string, Mappings | SourceMap>()

/** Registers the map of a compiled module. Returns the comment that gives the same map to a debugger. */
export function registerSourceMap(file: string, map: Mappings): string {
  const payload = { version: 3, names: [], ...map }
  maps.set(file, payload)
  return `\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(JSON.stringify(payload)).toString('base64')}`
}

/** Translates a position in running code, as a stack frame gives it, to the position in the source. */
export function originalPosition(file: string, line: number, column: number): Position {
  const map = maps.get(file)
  if (map === undefined) return { file, line: line - Number(hiddenFromCoverage.has(file)), column }
  const parsed = map instanceof SourceMap ? map : new SourceMap(map as SourceMapPayload)
  maps.set(file, parsed)
  const at = (offset: number): Partial<SourceMapping> => parsed.findEntry(line - 1, offset)
  // Before a line's first mapping, the lookup returns the end of the previous line.
  const entry = at(column - 1).generatedLine === line - 1 ? at(column - 1) : at(Infinity)
  const { originalSource, originalLine = -1, originalColumn = 0 } = entry
  return {
    file: originalSource ? fileURLToPath(originalSource) : file,
    line: originalLine + 1,
    column: originalColumn + 1,
  }
}

/** The map that a JavaScript file from the user's own build refers to. Like Node, this ignores a missing or broken map. */
export function linkedSourceMap(file: string, source: string): Mappings | undefined {
  const link = /^\/\/# sourceMappingURL=(\S+)\s*$/.exec(source.slice(source.lastIndexOf('//# ')))?.[1]
  if (link === undefined) return undefined
  try {
    const isInline = link.startsWith('data:')
    const beside = new URL(isInline ? '' : link, pathToFileURL(file))
    // Next.js copies its chunks into a standalone build, but not their maps.
    const base = existsSync(beside)
      ? beside
      : new URL(beside.href.replace(/\/\.next\/standalone\/(?:.*\/)?\.next\//, '/.next/'))
    const bytes = isInline ? Buffer.from(link.slice(link.indexOf(',') + 1), 'base64') : readFileSync(base)
    const { sources, sourceRoot, mappings } = JSON.parse(bytes.toString()) as SourceMapPayload
    const prefix = sourceRoot ? sourceRoot.replace(/\/?$/, '/') : ''
    const urls = sources.map((name) => sourceUrl(prefix + name, base))
    return urls.length > 0 && urls.every((url) => url.startsWith('file:///')) ? { sources: urls, mappings } : undefined
  } catch {
    return undefined
  }
}

/** The bundlers of Next.js name a source by its path in the project, after a scheme of their own. */
function sourceUrl(name: string, map: URL): string {
  const inProject = /^(?:webpack:\/\/(?:@[^/]+\/)?[^/]*\/|turbopack:\/\/\/?(?:\[project\]\/)?)(.*)/.exec(name)?.[1]
  const project = /^(.*?\/)\.next\//.exec(map.href)?.[1]
  return (inProject === undefined || project === undefined ? new URL(name, map) : new URL(`./${inProject}`, project))
    .href
}
