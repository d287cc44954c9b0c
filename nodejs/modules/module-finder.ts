import { createHash } from 'node:crypto'
import { unescape } from 'node:querystring'
import { isBuiltin } from 'node:module'
import { posix, sep } from 'node:path'
import { posixPathOf } from './file-urls.ts'
import { HOME, type Place } from '../helpers/place.ts'
import { candidatesFor, isInPackage } from './resolve-file.ts'
import { resolveModule, tryResolveModule } from './resolve.ts'
import { builtinOfSubpathImport } from './subpath-imports.ts'
import { dependsOnPlatform, resolveForBrowser } from './resolve-for-browser.ts'
import { decodeSource } from './decode-source.ts'

/** Where a program's modules differ from the host's files. */
export interface ModuleSources {
  readonly place: Place
  /** The `modules` option. */
  readonly substitutes: ReadonlyMap<string, string | false>
  /** A tab has no built-in modules, and gets the builds of packages for browsers. */
  readonly isTab?: boolean
  /** The value of `NODE_PATH`. */
  searchPath(): string
  /** A file that the program or its test has written. Null if it was deleted, undefined if the host's file applies. */
  written(seenPath: string): Uint8Array | null | undefined
}

/** Begins the path of a module that the `modules` option leaves out. */
export const OMITTED = 'omitted:'
const PATH = /^(?:\.{0,2}\/|\.{1,2}$|file:)/

/** Finds the modules of one program: substitutes first, then the simulated disk, then the host's files. */
export class ModuleFinder {
  private readonly sources: ModuleSources
  private readonly inline = new Map<string, string>()

  constructor(sources: ModuleSources) {
    this.sources = sources
  }

  /** The name of the built-in module that a specifier leads to, if it does. */
  builtinOf(from: string, specifier: string, isImport: boolean): string | undefined {
    if (this.sources.isTab === true) return undefined
    const name = isBuiltin(specifier) ? specifier : builtinOfSubpathImport(from, specifier, isImport)
    if (name === undefined) return undefined
    return [specifier, name].every((one) => this.substituteFor(from, one) === undefined) ? name : undefined
  }

  /** Takes and returns host paths. Throws as Node does if there is no such module. */
  find(from: string, specifier: string, isImport: boolean): string {
    if (specifier.startsWith('data:')) return this.dataModule(specifier)
    const path =
      this.substituteFor(from, specifier) ??
      this.searchForTab(from, specifier, isImport) ??
      builtinOfSubpathImport(from, specifier, isImport) ??
      this.search(from, specifier, isImport)
    return this.substituteFor(from, path) ?? path
  }

  tryFind(from: string, specifier: string, isImport: boolean): string | undefined {
    try {
      return this.find(from, specifier, isImport)
    } catch {
      return undefined
    }
  }

  /** Undefined if the host's file applies. */
  sourceOf(path: string): string | undefined {
    const bytes = this.sources.written(this.sources.place.seen(path))
    return bytes ? decodeSource(bytes, path) : this.inline.get(path)
  }

  /** Adds a module that has no file. */
  define(path: string, source: string): void {
    this.inline.set(path, source)
  }

  realOf(specifier: string): string {
    return this.sources.place.real(specifier.startsWith('file:') ? posixPathOf(specifier) : specifier)
  }

  substituteFor(from: string, specifier: string): string | undefined {
    const { substitutes, place } = this.sources
    if (substitutes.size === 0) return undefined
    const name = specifier.replace(/^node:/, '')
    const target = substitutes.get(name)
    // A substitute may wrap the original.
    if (typeof target === 'string') return target === from ? undefined : target
    const omitted = target === false ? name : /^(?:@[^/]+\/)?[^/]*/.exec(name)![0]
    return substitutes.get(omitted) === false ? OMITTED + place.seen(omitted) : undefined
  }

  private searchForTab(from: string, specifier: string, isImport: boolean): string | undefined {
    if (this.sources.isTab !== true || !dependsOnPlatform(from, specifier)) return undefined
    const path = resolveForBrowser(from, specifier, isImport)
    if (path !== false) return path
    const empty = this.realOf(`${HOME}/[empty].cjs`)
    this.define(empty, 'module.exports = {}')
    return empty
  }

  private search(from: string, specifier: string, isImport: boolean): string {
    const { place, written } = this.sources
    const target = this.realOf(specifier)
    const onHost = tryResolveModule(from, target, isImport)
    if (onHost !== undefined && (isInPackage(onHost) || !PATH.test(specifier))) return onHost
    const seenOnHost = onHost && place.seen(onHost)
    // The usual import names its file exactly, so no other candidate comes before that file.
    const isExact = onHost !== undefined && onHost.endsWith(sep + specifier.slice(specifier.lastIndexOf('/') + 1))
    if (isExact && written(seenOnHost!) === undefined) return onHost
    for (const candidate of this.candidatesOnDisk(place.seen(from), specifier)) {
      const bytes = written(candidate)
      if (bytes) return place.real(candidate)
      if (candidate !== seenOnHost) continue
      if (bytes === undefined) break
      throw Object.assign(new Error(`Cannot find module '${specifier}'`), { code: 'MODULE_NOT_FOUND' })
    }
    try {
      return onHost ?? this.inSearchPath(from, specifier) ?? resolveModule(from, target, isImport)
    } catch (error) {
      // Programs print this error and look for their own specifier in it, so it must not have the host's paths.
      const { code, message } = error as NodeJS.ErrnoException
      if (!/^(?:MODULE_NOT_FOUND|ERR_PACKAGE_)/.test(code ?? '')) throw error
      const seen = message.replace(target, () => specifier).replace(from, () => place.seen(from))
      throw Object.assign(new Error(seen.replaceAll(place.root + sep, `${HOME}/`)), {
        code,
        requireStack: [place.seen(from)],
      })
    }
  }

  private inSearchPath(from: string, specifier: string): string | undefined {
    const folders = PATH.test(specifier) ? [] : this.sources.searchPath().split(':').filter(Boolean)
    return folders.map((folder) => this.tryFind(from, posix.resolve(folder, specifier), false)).find(Boolean)
  }

  private *candidatesOnDisk(from: string, specifier: string): Generator<string> {
    const folder = PATH.test(specifier) ? posix.dirname(from) : `${HOME}/node_modules`
    const path = posix.resolve(folder, specifier.startsWith('file:') ? posixPathOf(specifier) : specifier)
    const manifest = this.sources.written(`${path}/package.json`)
    const { main } = (manifest ? JSON.parse(decodeSource(manifest, `${path}/package.json`)) : {}) as { main?: string }
    if (main !== undefined) yield* candidatesFor(posix.resolve(path, main), '/')
    yield* candidatesFor(path, '/')
  }

  private dataModule(url: string): string {
    const comma = url.indexOf(',')
    const [type, text] = [url.slice(0, comma), unescape(url.slice(comma + 1))]
    const name = `[data-${createHash('sha1').update(url).digest('hex')}].${type.includes('json') ? 'json' : 'mjs'}`
    const path = this.realOf(`${HOME}/${name}`)
    this.define(path, type.endsWith(';base64') ? Buffer.from(text, 'base64').toString() : text)
    return path
  }
}
