import { readFileSync } from 'node:fs'
import { Script } from 'node:vm'
import { Recent } from './recent.ts'
import { decodeSource } from './decode-source.ts'

const scripts = new Map<string, Script>()
const written = new Recent<Script>()

/** Compiles a JSON file to a function that returns a new copy of its value, in the realm that evaluates the script. */
export function compileJson(path: string, seenPath: string, source?: string): Script {
  if (source !== undefined) return written.get(source, () => build(source, seenPath))
  if (!scripts.has(path)) scripts.set(path, build(decodeSource(readFileSync(path), path), seenPath))
  return scripts.get(path)!
}

function build(text: string, seenPath: string): Script {
  // V8 copies a literal several times faster than it parses JSON.
  const expression = fitsLiteral(parse(text, seenPath), 0) ? text : `JSON.parse(${JSON.stringify(text)})`
  return new Script(`(() => (${expression}))`, { filename: 'petrel:json' })
}

function parse(text: string, seenPath: string): unknown {
  try {
    return JSON.parse(text)
  } catch (error) {
    throw new SyntaxError(`${seenPath}: ${(error as Error).message}`, { cause: error })
  }
}

const MAX_LITERAL_DEPTH = 100

/** In a literal, `__proto__` sets the prototype, and deep nesting overflows the parser's stack. */
function fitsLiteral(value: unknown, depth: number): boolean {
  if (typeof value !== 'object' || value === null) return true
  if (depth > MAX_LITERAL_DEPTH || Object.hasOwn(value, '__proto__')) return false
  return Object.values(value).every((item) => fitsLiteral(item, depth + 1))
}
