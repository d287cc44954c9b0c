import { readFileSync, statSync } from 'node:fs'
import { extname } from 'node:path'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { GO_BUILD_COMMAND, type GoBuild, loadGoBuild } from './go-build.ts'

export interface ProgramKind {
  /** Absent for a Node.js program. */
  readonly go?: GoBuild
}

const WASM_MAGIC = '\0asm'
const inspected = new Map<string, ProgramKind & { readonly modifiedMs: number }>()

/** Determines how to run a file, once for all nodes and runs. Throws a UsageError if Petrel cannot simulate it. */
export function inspectProgram(file: string): ProgramKind {
  const modifiedMs = statSync(file).mtimeMs
  if (inspected.get(file)?.modifiedMs !== modifiedMs) inspected.set(file, { ...kindOf(file), modifiedMs })
  return inspected.get(file)!
}

function kindOf(file: string): ProgramKind {
  const extension = extname(file)
  if (/^\.[cm]?[jt]sx?$/i.test(extension)) return {}
  const bytes = readFileSync(file)
  const head = bytes.toString('latin1', 0, 256)
  if (head.startsWith(WASM_MAGIC)) return { go: loadGoBuild(file, bytes) }
  if (head.includes('\0')) throw unsupported(file, 'a native executable or another binary file')
  const shebang = /^#![ -~]*/.exec(head)?.[0]
  if (shebang === undefined ? extension === '' : /\b(?:node|nodejs|tsx|deno|bun)\b/.test(shebang)) return {}
  if (/^\.wasm$/i.test(extension)) throw unsupported(file, 'not a WebAssembly module')
  throw unsupported(file, shebang === undefined ? `a ${extension} file` : `a script for ${shebang.slice(2).trim()}`)
}

/** Recognizes the error of a program that needs Deno or Bun. Those that use only Node's APIs run as they are. */
export function otherRuntimeError(file: string, error: unknown): UsageError | undefined {
  const message = String((error as Partial<Error> | null)?.message)
  const [, global, specifier] =
    /^(Deno|Bun) is not defined|^Cannot find \w+ '((?:jsr|npm|https|bun):[^']*|bun)'/.exec(message) ?? []
  // An ES module's import of a URL is looked up as a file.
  const url = /^ENOENT\b.*\/(https?:)\/+([^']*)/.exec(message)?.slice(1).join('//')
  const used = global ?? specifier ?? url
  if (used === undefined) return undefined
  return unsupported(file, `written for ${/^bun/i.test(used) ? 'Bun' : 'Deno'} (it uses ${JSON.stringify(used)})`)
}

function unsupported(file: string, kind: string): UsageError {
  return new UsageError(
    'bad-program',
    `${file} is ${kind}. Petrel simulates JavaScript or TypeScript for Node.js, and Go built with: ${GO_BUILD_COMMAND}`,
  )
}
