import { createRequire } from 'node:module'
import { dirname, isAbsolute } from 'node:path'
import type * as EnhancedResolve from 'enhanced-resolve'
import { asOwnWork } from '../helpers/own-work.ts'
import { isInPackage } from './resolve-file.ts'
import { resolveAlias } from './tsconfig.ts'

const resolvers = new Map<boolean, EnhancedResolve.ResolveFunction>()
/** Every page load asks again. */
const results = new Map<string, string | false>()

/** Whether a bundler for browsers could choose another file than Node does. A project's own paths resolve as usual. */
export function dependsOnPlatform(from: string, specifier: string): boolean {
  if (isAbsolute(specifier) || specifier.startsWith('file:')) return false
  return isInPackage(from) || !specifier.startsWith('.')
}

/** Resolves as a bundler for browsers does. False if the package's `browser` field leaves the module out. */
export function resolveForBrowser(from: string, specifier: string, isImport: boolean): string | false {
  const key = JSON.stringify([from, specifier, isImport])
  const result = results.get(key) ?? asOwnWork(() => search(from, specifier, isImport))
  results.set(key, result)
  return result
}

function search(from: string, specifier: string, isImport: boolean): string | false {
  const alias = isInPackage(from) ? undefined : resolveAlias(from, specifier)
  if (alias !== undefined) return alias
  if (!resolvers.has(isImport)) resolvers.set(isImport, createResolver(isImport))
  try {
    return resolvers.get(isImport)!(dirname(from), specifier)
  } catch (cause) {
    const message = `Cannot find module '${specifier}' for a browser. Install it, or replace it with the role's "modules".`
    throw Object.assign(new Error(message, { cause }), { code: 'MODULE_NOT_FOUND' })
  }
}

function createResolver(isImport: boolean): EnhancedResolve.ResolveFunction {
  const { create } = createRequire(import.meta.url)('enhanced-resolve') as typeof EnhancedResolve
  return create.sync({
    conditionNames: ['browser', 'production', 'module', isImport ? 'import' : 'require'],
    mainFields: ['browser', 'module', 'main'],
    aliasFields: ['browser'],
    extensions: ['.mjs', '.js', '.ts', '.tsx', '.jsx', '.json'],
  })
}
