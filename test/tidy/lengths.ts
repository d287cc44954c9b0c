import { finding, folderOf, LIBRARY, lineOf, walk } from './source.ts'
import type { Source } from './source.ts'

export const FUNCTION_LIMIT = 100

const FUNCTIONS = new Set(['FunctionDeclaration', 'FunctionExpression', 'ArrowFunctionExpression'])

/** Finds library functions with more than `limit` lines. */
export function longFunctions(source: Source, limit = FUNCTION_LIMIT): readonly string[] {
  if (!(LIBRARY as readonly string[]).includes(folderOf(source.path))) return []
  const found: string[] = []
  walk(source.program, (node) => {
    if (!FUNCTIONS.has(node.type)) return
    const length = lineOf(source, node.end) - lineOf(source, node.start) + 1
    if (length > limit) found.push(finding(source, node.start, `a function of ${length} lines, ${limit} are allowed`))
  })
  return found
}
