import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import type { AddonHost } from '../adapter.ts'

/** The methods of Prisma's query engine. Arguments and results are JSON texts. */
export type Engine = Record<
  'connect' | 'disconnect' | 'query' | 'startTransaction' | 'commitTransaction' | 'rollbackTransaction',
  (...items: unknown[]) => Promise<string>
>

export type EngineClass = new (options: object, log: unknown, adapter: object) => Engine

/** An installed `@prisma/client`. */
export interface ClientPackage {
  readonly runtimeFolder: string
  readonly version: string
}

interface Glue {
  readonly QueryEngine: EngineClass
  readonly __wbg_set_wasm: (exports: object) => void
}

/** Node's types do not declare it. */
declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array) => object
  readonly Instance: new (module: object, imports: object) => { readonly exports: Readonly<Record<string, unknown>> }
}

/** By path. Compiled once for all runs. */
const modules = new Map<string, object>()

/** Finds the package from a client's runtime file, which may be a copy beside the generated code. */
export function clientPackageOf(runtimeFile: string): ClientPackage {
  const manifest = createRequire(runtimeFile).resolve('@prisma/client/package.json')
  const { version } = JSON.parse(readFileSync(manifest, 'utf8')) as { readonly version: string }
  return { runtimeFolder: join(dirname(manifest), 'runtime'), version }
}

/** Instantiates the WebAssembly engine for a provider in the program. Undefined if the package has none. */
export function loadEngine(
  host: AddonHost,
  { runtimeFolder }: ClientPackage,
  provider: string,
): EngineClass | undefined {
  const base = join(runtimeFolder, `query_engine_bg.${provider}`)
  if (!existsSync(`${base}.js`)) return undefined
  if (!modules.has(base)) modules.set(base, new WebAssembly.Module(bytesOf(base)))
  // The glue code runs as part of the program, so the engine gets its clock, timers and random numbers.
  const glue = host.requireHostFile(`${base}.js`) as Glue
  const { exports } = new WebAssembly.Instance(modules.get(base)!, { './query_engine_bg.js': glue })
  glue.__wbg_set_wasm(exports)
  const start = exports['__wbindgen_start'] as (() => void) | undefined
  start?.()
  return glue.QueryEngine
}

function bytesOf(base: string): Uint8Array {
  if (existsSync(`${base}.wasm`)) return readFileSync(`${base}.wasm`)
  const { wasm } = createRequire(base)(`${base}.wasm-base64.js`) as { readonly wasm: string }
  return Buffer.from(wasm, 'base64')
}
