import { createHash } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { Script } from 'node:vm'
import { type AnyNode, parse } from 'acorn'
import { describe, expect, test } from 'vitest'
import { countSteps } from '../../nodejs/modules/count-steps.ts'
import { mayBeEndless } from '../../nodejs/modules/endless-patterns.ts'
import { transformEsm } from '../../nodejs/modules/esm-transform.ts'
import { ROOT } from '../support/compiler.ts'
import { output, run } from './support/programs.ts'

/** `.ci/extended rewriting` installs larger trees and lists them here. */
const TREES = process.env['PETREL_TEST_TREES']?.split(delimiter) ?? [join(ROOT, 'node_modules')]
const AS_FUNCTION_BODY = {
  ecmaVersion: 'latest',
  allowReturnOutsideFunction: true,
  allowAwaitOutsideFunction: true,
} as const
const MAX_REPORTED = 20

type Pattern = readonly [source: string, flags: string]

/** The code of a file as the body of a function, or undefined if it is not valid JavaScript. */
function bodyOf(path: string): string | undefined {
  const source = readFileSync(path, 'utf8').replace(/^#!.*/, '')
  const parses = (options: Parameters<typeof parse>[1]): boolean => {
    try {
      return Boolean(parse(source, options))
    } catch {
      return false
    }
  }
  if (parses(AS_FUNCTION_BODY)) return source
  return parses({ ecmaVersion: 'latest', sourceType: 'module' }) ? transformEsm(source).code : undefined
}

const isCallOf = (node: AnyNode | undefined, name: string): boolean =>
  node?.type === 'CallExpression' && node.callee.type === 'Identifier' && node.callee.name === name
const isStep = (node: AnyNode): boolean =>
  node.type === 'ExpressionStatement' && isCallOf(node.expression, 'petrelStep')

/** Undoes the instrumentation of one node. Applied to both versions, it also evens out the braces of loop bodies. */
function plain(node: AnyNode): unknown {
  if (node.type === 'CallExpression' && isCallOf(node, 'petrelRegExp') && node.arguments.length === 1) {
    const [argument] = node.arguments
    const makesPattern =
      argument!.type === 'Literal' || argument!.type === 'CallExpression' || argument!.type === 'NewExpression'
    if (makesPattern && (argument!.type === 'Literal' || argument!.callee.type === 'Identifier'))
      return plain(argument!)
  }
  if (node.type === 'CallExpression' && isCallOf(node, 'jitiImport')) return { import: node.arguments }
  if (node.type === 'ImportExpression') return { import: [node.source, node.options ?? []].flat() }
  if (node.type === 'SequenceExpression' && isCallOf(node.expressions[0], 'petrelStep')) {
    const rest = node.expressions.slice(1)
    return rest.length === 1 ? plain(rest[0]!) : { ...node, expressions: rest }
  }
  if (node.type === 'BlockStatement') return { ...node, body: node.body.filter((one) => !isStep(one)) }
  if (/^(?:For|While|DoWhile)/.test(node.type) && 'body' in node && !Array.isArray(node.body))
    return {
      ...node,
      body: node.body.type === 'BlockStatement' ? node.body : { type: 'BlockStatement', body: [node.body] },
    }
  return node
}

/** The syntax tree without instrumentation or positions. Collects the regular expressions in it. */
function shapeOf(code: string, patterns?: Map<string, Pattern>): string {
  return JSON.stringify(parse(code, AS_FUNCTION_BODY), (key, value: unknown) => {
    if (key === 'start' || key === 'end') return undefined
    if (typeof value === 'bigint') return String(value)
    if (typeof value !== 'object' || value === null || !('type' in value)) return value
    const node = value as AnyNode
    if (node.type === 'Literal' && node.regex) patterns?.set(node.raw!, [node.regex.pattern, node.regex.flags])
    return plain(node)
  })
}

/** Matches each pattern against texts made of its own characters. They are short, so that no match takes long. */
const MATCH_ALL = `(patterns) => patterns.map(([source, flags]) => {
  const letters = source.replace(/[\\\\^$*+?()[\\]{}|]/g, '')
  return JSON.stringify([letters.slice(0, 8), letters.slice(-8), 'a1 _-./"', 'aaaa', ''].map((text) => {
    const [one, all] = [new RegExp(source, flags), new RegExp(source, flags.replace('g', '') + 'g')]
    return [one.exec(text), one.lastIndex, text.split(one), text.replace(all, '<$&>'), [...text.matchAll(all)], text.search(one)]
  }))
})`

function isValidHere([source, flags]: Pattern): boolean {
  try {
    return Boolean(new RegExp(source, flags))
  } catch {
    return false
  }
}

describe.each(TREES)('every file in %s', { timeout: 3_600_000 }, (tree) => {
  const patterns = new Map<string, Pattern>()

  test('keeps its syntax tree and its lines, apart from the instrumentation', ({ annotate }) => {
    const files = readdirSync(tree, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile() && /\.[cm]?js$/.test(entry.name))
      .map(({ parentPath, name }) => join(parentPath, name))
    const problems = files.flatMap((path) => {
      try {
        const body = bodyOf(path)
        if (body === undefined) return []
        const [shape, counted] = [shapeOf(body, patterns), countSteps(body)]
        if (counted.split('\n').length !== body.split('\n').length) return `${path}: lines moved`
        return counted === body || shapeOf(counted) === shape ? [] : `${path}: changed`
      } catch (error) {
        return `${path}: ${String(error)}`
      }
    })
    void annotate(`${files.length} files, ${patterns.size} patterns, ${problems.length} problems`)
    expect(files.length).toBeGreaterThan(1000)
    expect(problems.slice(0, MAX_REPORTED)).toEqual([])
  })

  test('has regular expressions that match as they do in Node', async () => {
    const guarded = [...patterns.values()].filter(isValidHere).filter((pattern) => mayBeEndless(...pattern))
    const program = `import { createHash } from 'node:crypto'
      for (const line of (${MATCH_ALL})(${JSON.stringify(guarded)}))
        console.log(createHash('sha1').update(line).digest('hex'))`
    const expected = (new Script(MATCH_ALL).runInThisContext() as (all: readonly Pattern[]) => string[])(guarded)
    expect(guarded.length).toBeGreaterThan(10)
    expect(output(await run({ n1: program }))).toEqual(
      expected.map((line) => createHash('sha1').update(line).digest('hex')),
    )
  })
})
