import { createRequire } from 'node:module'
import type * as Acorn from 'acorn'
import { compiledText } from './compile.ts'
import { packageOf } from './resolve-file.ts'
import { locateFrame } from './bound-modules.ts'

/** A position in the compiled text of a module. */
export interface Caller {
  readonly file: string
  readonly position: number
}

type Range = readonly [start: number, end: number]

const MAX_FRAMES = 150
/** How many packages up the stack a `catch` may be to count as an addon's fallback, and not a general error handler. */
const MAX_PACKAGES = 3
const guardedRanges = new Map<string, readonly Range[]>()

/** The frames of the program's modules on the current stack, innermost first. */
export function callers(maxFrames: number = MAX_FRAMES): readonly Caller[] {
  const { prepareStackTrace, stackTraceLimit } = Error
  Error.stackTraceLimit = maxFrames
  Error.prepareStackTrace = (_error, frames) => frames.map(locateFrame)
  const { stack } = new Error('callers')
  Object.assign(Error, { prepareStackTrace, stackTraceLimit })
  return Array.isArray(stack) ? (stack as Caller[]).filter(({ file }) => compiledText(file) !== undefined) : []
}

/** Whether nearby code would catch an error from these callers, and so may have a fallback in JavaScript. */
export function mayFallBack(stack: readonly Caller[]): boolean {
  const near = new Set([...new Set(stack.map(({ file }) => packageOf(file)))].slice(0, MAX_PACKAGES))
  return stack.some(
    ({ file, position }) =>
      near.has(packageOf(file)) && rangesOf(file).some(([start, end]) => start <= position && position < end),
  )
}

function rangesOf(file: string): readonly Range[] {
  if (!guardedRanges.has(file)) {
    const { parse } = createRequire(import.meta.url)('acorn') as typeof Acorn
    const text = compiledText(file)!
    const ranges: Range[] = []
    const pending: unknown[] = /catch|\.then/.test(text) ? [parse(text, { ecmaVersion: 'latest' })] : []
    while (pending.length > 0) {
      const node = pending.pop() as Acorn.AnyNode
      const guarded = guardedBy(node)
      if (guarded !== undefined) ranges.push([guarded.start, guarded.end])
      for (const child of Object.values(node)) if (typeof child === 'object' && child !== null) pending.push(child)
    }
    guardedRanges.set(file, ranges)
  }
  return guardedRanges.get(file)!
}

function guardedBy(node: Acorn.AnyNode): Acorn.Node | undefined {
  if (node.type === 'TryStatement') return node.handler ? node.block : undefined
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return undefined
  const { name } = node.callee.property as Acorn.Identifier
  return name === 'catch' || (name === 'then' && node.arguments.length > 1) ? node.callee.object : undefined
}
