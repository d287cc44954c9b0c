import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { compileFunction } from 'node:vm'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { withFuel } from './go-fuel.ts'

export const GO_BUILD_COMMAND = 'GOOS=js GOARCH=wasm go build -o node.wasm'
const SUPPORT_FILE = 'wasm_exec.js'

/** The globals that Go's support file, wasm_exec.js, uses by name. Each process has its own. */
const GLOBALS = ['fs', 'process', 'crypto', 'performance', 'Date', 'console', 'setTimeout', 'clearTimeout'] as const
export type GoGlobals = Record<(typeof GLOBALS)[number] | 'path', unknown>

export interface GoInstance {
  readonly exports: { readonly fuel: { value: number } }
}

/** The class that the support file defines. */
export interface GoRuntime {
  argv: readonly string[]
  env: Readonly<Record<string, string>>
  exit: (code: number) => void
  readonly mem: DataView
  readonly importObject: { readonly gojs: Record<string, (stackPointer: number) => void> }
  run(instance: GoInstance): Promise<void>
}

/** A compiled Go program, shared by all nodes and runs. */
export interface GoBuild {
  createRuntime(globals: GoGlobals): GoRuntime
  instantiate(runtime: GoRuntime): GoInstance
}

declare const WebAssembly: {
  readonly Module: {
    new (bytes: Uint8Array): object
    imports(module: object): readonly { readonly module: string; readonly name: string }[]
  }
  readonly Instance: new (module: object, imports: object) => GoInstance
}

export function loadGoBuild(file: string, bytes: Buffer): GoBuild {
  const module = compile(file, bytes)
  const imports = WebAssembly.Module.imports(module)
  if (imports.length === 0 || imports.some((one) => one.module !== 'gojs'))
    throw rebuild(`${file} was not built for GOOS=js by Go 1.21 or later (WASI and TinyGo are not supported)`)
  const supportFile = findSupportFile(file)
  const source = readFileSync(supportFile, 'utf8')
  if (!source.includes('gojs') || imports.some(({ name }) => !source.includes(`"${name}"`)))
    throw rebuild(`${file} and ${supportFile} are from different versions of Go`)
  const define = compileFunction(source, ['globalThis', ...GLOBALS], { filename: supportFile })
  return {
    createRuntime: (globals) => {
      const scope = { ...globals, Object, Array, Uint8Array, TextEncoder, TextDecoder }
      define(scope, ...GLOBALS.map((name) => globals[name]))
      return new (Reflect.get(scope, 'Go') as new () => GoRuntime)()
    },
    instantiate: (runtime) => new WebAssembly.Instance(module, runtime.importObject),
  }
}

function compile(file: string, bytes: Buffer): object {
  try {
    return new WebAssembly.Module(withFuel(bytes))
  } catch (error) {
    throw rebuild(`${file} is not a valid Go WebAssembly module (${(error as Error).message})`)
  }
}

function rebuild(problem: string): UsageError {
  return new UsageError('bad-program', `${problem}. Build it with: ${GO_BUILD_COMMAND}`)
}

function findSupportFile(file: string): string {
  const beside = join(dirname(file), SUPPORT_FILE)
  if (existsSync(beside)) return beside
  // GOTOOLCHAIN keeps the command from downloading the version that a go.mod asks for.
  const options = { encoding: 'utf8', env: { ...process.env, GOTOOLCHAIN: 'local' } } as const
  const root = process.env['GOROOT'] || spawnSync('go', ['env', 'GOROOT'], options).stdout?.trim()
  // Go 1.24 moved the file from misc to lib.
  const found = root && ['lib', 'misc'].map((folder) => join(root, folder, 'wasm', SUPPORT_FILE)).find(existsSync)
  if (found) return found
  throw new UsageError(
    'no-such-file',
    `${file} needs ${SUPPORT_FILE} from the Go toolchain that built it. Put go on PATH, set GOROOT, or copy that file to ${beside}.`,
  )
}
