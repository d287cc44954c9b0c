import { createRequire } from 'node:module'
import type * as Acorn from 'acorn'

/** Parses a module or a script. Returns undefined unless the source is JavaScript. */
export function parseSource(source: string): Acorn.Program | undefined {
  // Most processes edit nothing, and need not load a parser.
  const { parse } = createRequire(import.meta.url)('acorn') as typeof Acorn
  for (const sourceType of ['module', 'script'] as const) {
    try {
      return parse(source, { sourceType, ecmaVersion: 'latest', allowReturnOutsideFunction: true })
    } catch {
      // The loader itself reports a source that parses as neither a module nor a script.
    }
  }
  return undefined
}
