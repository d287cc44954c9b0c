import real from 'node:module'
import { refusal } from '../host/errors.ts'
import type { Program } from '../host/program.ts'
import type { Loader } from '../modules/loader.ts'
import { refused } from './refused.ts'

const MONITORING = /(?:^|\/)(@opentelemetry|@sentry|dd-trace|newrelic|elastic-apm-node|import-in-the-middle)\//m
/** Packages whose loader hooks only compile TypeScript, which Petrel's loader does itself. */
const COMPILERS =
  /(?:^|node_modules\/)(?:tsx|ts-node[\w-]*|@swc-node|esbuild-register|jiti|drizzle-kit|@poppinss\/ts-exec)(?:\/|$)/m

/** `node:module`. Ignoring an unknown loader hook would test different code from what runs in production. */
export function moduleOf(program: Program, loader: Loader): object {
  const accepting =
    (name: string) =>
    (specifier: unknown): object => {
      const origin = `${String(specifier)}\n${new Error('caller').stack?.split('\n')[1]}`
      const tool = MONITORING.exec(origin)?.[1]
      if (tool !== undefined) {
        loader.showsImports = true
        program.notice('stated limit', `ran without the loader hook of ${tool}, so some spans may be missing.`)
      } else if (!COMPILERS.test(origin))
        throw refusal(`module.${name}`, 'Loader hooks are not supported. Skip this call in tests.')
      return { deregister(): void {} }
    }
  const own: Record<string, unknown> = {
    register: accepting('register'),
    registerHooks: accepting('registerHooks'),
    runMain: refused('module.runMain', 'Import the module.'),
    findPackageJSON: refused('module.findPackageJSON', 'Use require.resolve.'),
  }
  return Object.assign(loader.Module, Object.fromEntries(Object.entries(own).filter(([name]) => name in real)))
}
