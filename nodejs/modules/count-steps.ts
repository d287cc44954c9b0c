import { createRequire } from 'node:module'
import type { AnyNode, parse as acornParse } from 'acorn'
import { mayBeEndless } from './endless-patterns.ts'

/** The name of the function that instrumented code calls to count its work. */
export const STEP = 'petrelStep'
/** The name of the function that wraps regular expressions which may backtrack catastrophically. */
const GUARD = 'petrelRegExp'
/** The cost of a loop iteration that awaits, relative to one that does not. */
const AWAITING = 20

/** A cheap test that avoids parsing most files, which have `for` and `while` only in their comments. */
const MAY_NEED_EDITS = /\b(?:for|while|import)\s*(?:[(/<-]|await\b)|\b(?:async|RegExp)\b|\)(?:[*+]|\{\d)/

/** Replaces the source from `at` to `until` with `text`. */
interface Edit {
  /** Whether the text ends something that an earlier edit began. */
  readonly closes?: boolean
  readonly at: number
  readonly until: number
  readonly text: string
}

/**
 * Instruments code so that it cannot hang the simulator: counts loop iterations and async calls, and guards risky
 * regular expressions. Also redirects `import()` to the program's loader. Line numbers are preserved, and code that
 * does not parse is returned unchanged.
 */
export function countSteps(code: string): string {
  if (!MAY_NEED_EDITS.test(code)) return code
  // Loaded on first use, so that `import 'petrel'` does not pay for it.
  const { parse } = createRequire(import.meta.url)('acorn') as { parse: typeof acornParse }
  const edits: Edit[] = []
  try {
    const options = { allowReturnOutsideFunction: true, allowAwaitOutsideFunction: true } as const
    visit(parse(code, { ecmaVersion: 'latest', ...options }), edits)
  } catch {
    return code
  }
  let counted = ''
  let from = 0
  for (const { at, until, text } of inSourceOrder(edits)) {
    counted += code.slice(from, at) + text
    from = until
  }
  return counted + code.slice(from)
}

/** Edits are collected from the inside out. At one position, inner ones close first and outer ones open first. */
function inSourceOrder(edits: readonly Edit[]): readonly Edit[] {
  const closing = edits.filter(({ closes }) => closes === true)
  const opening = edits.filter(({ closes }) => closes !== true).reverse()
  return [...closing, ...opening].sort((a, b) => a.at - b.at)
}

/**
 * Collects the edits for a subtree. Returns true if it has an `await` outside nested functions. `inCallee`: the node
 * begins the operand of `new`, where a call would take the place of the constructor.
 */
function visit(node: AnyNode, edits: Edit[], inCallee = false): boolean {
  if (node.type === 'Identifier') return false
  let awaits = node.type === 'AwaitExpression' || (node.type === 'ForOfStatement' && node.await)
  for (const key in node) {
    const value: unknown = node[key as keyof AnyNode]
    if (Array.isArray(value)) {
      for (const child of value) if (isNode(child) && visit(child, edits)) awaits = true
    } else if (isNode(value)) {
      const isCallee = node.type === 'NewExpression' && key === 'callee'
      if (visit(value, edits, isCallee || (inCallee && value.start === node.start))) awaits = true
    }
  }
  switch (node.type) {
    case 'ForStatement':
    case 'ForInStatement':
    case 'ForOfStatement':
    case 'WhileStatement':
    case 'DoWhileStatement':
      edits.push(...inLoop(node.body, `${STEP}(${awaits ? AWAITING : 1})`))
      return awaits
    case 'FunctionDeclaration':
    case 'FunctionExpression':
    case 'ArrowFunctionExpression':
      if (node.async) edits.push(...inFunction(node.body, `${STEP}(${AWAITING})`))
      return false
    case 'Literal':
      if (node.regex && !inCallee && mayBeEndless(node.regex.pattern, node.regex.flags)) edits.push(...guarded(node))
      return awaits
    case 'CallExpression':
    case 'NewExpression':
      if (!inCallee && node.callee.type === 'Identifier' && node.callee.name === 'RegExp') edits.push(...guarded(node))
      return awaits
    case 'ImportExpression':
      edits.push({ at: node.start, until: node.start + 'import'.length, text: 'jitiImport' })
      return awaits
    default:
      return awaits
  }
}

function inLoop(body: AnyNode, step: string): readonly Edit[] {
  return body.type === 'BlockStatement'
    ? [insert(body.start + 1, `${step};`)]
    : [insert(body.start, `{${step};`), close(body.end, '}')]
}

function inFunction(body: AnyNode, step: string): readonly Edit[] {
  if (body.type !== 'BlockStatement') return [insert(body.start, `(${step},`), close(body.end, ')')]
  // Directives such as 'use strict' must stay first.
  const first = body.body.find((statement) => !('directive' in statement))
  return first === undefined ? [] : [insert(first.start, `${step};`)]
}

/** The leading space separates the call from a keyword, as in `return/x/`. */
function guarded({ start, end }: AnyNode): readonly Edit[] {
  return [insert(start, ` ${GUARD}(`), close(end, ')')]
}

function insert(at: number, text: string): Edit {
  return { at, until: at, text }
}

function close(at: number, text: string): Edit {
  return { ...insert(at, text), closes: true }
}

function isNode(value: unknown): value is AnyNode {
  return typeof value === 'object' && value !== null && 'type' in value && 'start' in value
}
