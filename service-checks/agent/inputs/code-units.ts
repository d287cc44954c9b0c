/**
 * Divides a module into units: each function whose body begins a new line, and the rest of the file. A unit reports when it
 * runs. The report stands at the end of a line, so that no position in a stack trace or a source map moves.
 */
import { createHash } from 'node:crypto'
import { relative, sep } from 'node:path'
import type { AnyNode, BlockStatement } from 'acorn'
import { parseSource } from '../parse-source.ts'
import { findJobVariables } from './job-variables.ts'

export const RAN_HOOK = '__petrelRan'

export interface MarkSettings {
  /** Paths are relative to this folder. */
  readonly root: string
  /** False if the whole file must be one unit, because V8's coverage counts its characters. */
  readonly marksFunctions: boolean
}

export interface LoadedModule {
  /** The module's path, which also names the unit for the code outside functions. */
  readonly file: string
  /** A hash of each unit's source, excluding the units nested in it. */
  readonly hashes: ReadonlyMap<string, string>
  readonly jobVariables: readonly string[]
}

/**
 * Matches the comments that a compiler appends. Compilers append comments such as the source map, which has the whole
 * file and its absolute path.
 */
const COMPILER_COMMENT = /\/\/# \w+=\S*$/gm
const REST_OF_LINE = /[ \t]*(?:\/\/.*)?\r?\n/y
const FUNCTIONS = new Set(['FunctionDeclaration', 'FunctionExpression', 'ArrowFunctionExpression'])

export function toProjectPath(root: string, path: string): string {
  return relative(root, path).replaceAll(sep, '/')
}

function canBeMarked(body: AnyNode, source: string): body is BlockStatement {
  // A directive such as 'use strict' counts only as the first statement.
  if (body.type !== 'BlockStatement' || 'directive' in (body.body[0] ?? {})) return false
  REST_OF_LINE.lastIndex = body.start + 1
  return REST_OF_LINE.test(source)
}

/** Returns the outermost bodies within a node, in their order. */
function findBodies(parent: AnyNode, source: string): BlockStatement[] {
  const bodies: BlockStatement[] = []
  const open: object[] = [parent]
  while (open.length > 0) {
    const node = open.pop() as AnyNode
    for (const field in node) {
      const child = Reflect.get(node, field)
      if (typeof child !== 'object' || child === null) continue
      if (field === 'body' && FUNCTIONS.has(node.type) && canBeMarked(child, source)) bodies.push(child)
      else open.push(child)
    }
  }
  return bodies.sort((a, b) => a.start - b.start)
}

export function markUnits(
  path: string,
  source: string,
  settings: MarkSettings,
): { readonly marked: string; readonly loaded: LoadedModule } {
  const file = toProjectPath(settings.root, path)
  const hashes = new Map<string, string>()

  const markUnit = (name: string, node: AnyNode | undefined, start: number, end: number): string => {
    const ownParts: string[] = []
    let marked = ''
    let position = start
    const bodies = node === undefined ? [] : findBodies(node, source)
    for (const [index, body] of bodies.entries()) {
      const inner = `${name}#${index}`
      const before = source.slice(position, body.start + 1)
      ownParts.push(before)
      marked += `${before}globalThis.${RAN_HOOK}?.(${JSON.stringify(inner)});`
      marked += markUnit(inner, body, body.start + 1, body.end)
      position = body.end
    }
    const rest = source.slice(position, end)
    const text = [...ownParts, rest].join('\0').replaceAll(COMPILER_COMMENT, '').replaceAll(settings.root, '')
    hashes.set(name, createHash('sha256').update(text).digest('base64'))
    return marked + rest
  }

  const program = settings.marksFunctions ? parseSource(source) : undefined
  const marked = markUnit(file, program, 0, source.length)
  return { marked, loaded: { file, hashes, jobVariables: findJobVariables(source) } }
}
