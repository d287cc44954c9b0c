import { isBuiltin } from 'node:module'
import { join, posix } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import type { Script } from 'node:vm'
import { type Compiled, compile } from './compile.ts'
import { CompileError } from './compile-error.ts'
import { EsmLinker, type Importer, Namespace } from './esm-linker.ts'
import { compileJson } from './json-module.ts'
import { type Module, type ModuleClass, moduleClassOf, type ResolveOptions } from './module-class.ts'
import { isDeclaredEsm } from './module-format.ts'
import { HOME, type Place } from './place.ts'
import { isInPackage } from './resolve-file.ts'
import { resolveModule, tryResolveModule } from './resolve.ts'

/** What the loader needs of the program whose modules it loads. */
export interface LoaderHost {
  readonly place: Place
  /** Runs code in the program's own realm, and gives its value. */
  evaluate(script: Script): unknown
  /** One of Node's own modules, without `node:`. */
  builtin(name: string): unknown
  /** The exports of a native addon, or undefined if it has no adapter. */
  addon(name: string, hostPath: string): unknown
  /** The program has done so much more without waiting. */
  step(weight: number): void
  /** Moves new data into the program's realm. */
  adopt<Value>(value: Value): Value
  /** Reports a module that Petrel cannot run. */
  unsupported(error: Error): void
  /** Reports an error that a package threw while it was loading, and that no package caught. */
  escaped(error: unknown): void
}

type Require = (specifier: string) => unknown

type ModuleFunction = (
  exports: unknown,
  require: Require,
  module: Module,
  filename: string,
  folder: string,
  importModule: (specifier: string) => Promise<unknown>,
  linker: EsmLinker | undefined,
  step: (weight: number) => void,
) => Promise<void> | undefined

/** These only teach Node to run TypeScript, which this loader does itself. */
const COMPILER_HOOKS =
  /^(?:(?:ts-node|@swc-node|tsconfig-paths|source-map-support)\/register(?:\/transpile-only|\.js)?|tsx(?:\/cjs|\/esm)?|esbuild-register)$/

/** The modules of one incarnation: loaded anew for each, from code that was compiled once. */
export class Loader {
  /** Whether the top-level code of a package is executing. */
  isLoadingPackage = false
  /** The program's `node:module`. */
  readonly Module: ModuleClass
  private readonly host: LoaderHost
  /** Modules whose top-level `await` has not finished, and the import that each is waiting for. */
  private readonly pending = new Map<string, Promise<void>>()
  private readonly waitingFor = new Map<string, string>()
  private readonly namespaces = new Map<string, Namespace>()
  /** For importers that take the default export of a CommonJS module from `exports.default`, as compilers do. */
  private readonly interopNamespaces = new Map<string, Namespace>()
  private readonly evaluated = new Set<string>()
  private main: Module | undefined

  constructor(host: LoaderHost) {
    this.host = host
    this.Module = moduleClassOf({
      _load: (specifier, parent) => this.require(specifier, parent),
      _resolveFilename: (specifier, parent, _isMain, options) => this.resolve(specifier, parent, options),
      createRequire: (from) => this.requireFrom(String(from)),
    })
  }

  /** Runs a program's main module after the modules in `preload`. The promise is that of its top-level `await`. */
  async runMain(file: string, preload: readonly string[] = []): Promise<unknown> {
    if (/\.[cm]?tsx?$/.test(file)) this.announceTypeScript()
    for (const specifier of preload) await this.importFrom(`${HOME}/`, specifier)
    // Node runs ES modules within a promise: their ticks come after what they have promised.
    if (this.compile(file).isEsm) await undefined
    const { exports } = this.load(file, null)
    await this.pending.get(file)
    return exports
  }

  /** A loader with its own module instances, as a worker thread has, in which some built-in modules are replaced. */
  fork(builtins: Readonly<Record<string, unknown>>): Loader {
    return new Loader({ ...this.host, builtin: (name) => builtins[name] ?? this.host.builtin(name) })
  }

  /** As `import()` in a module with this path or URL. */
  async importFrom(from: string, specifier: string): Promise<unknown> {
    return await this.import(this.realOf(from.replace(/\/$/, '/index.js')), specifier)
  }

  private requireFrom(from: string): Require {
    return this.requireOf(new this.Module(this.host.place.seen(this.realOf(from.replace(/\/$/, '/index.js')))))
  }

  private requireOf(module: Module): Require {
    const require = (specifier: string): unknown => module.require(specifier)
    const resolve = (specifier: string, options?: ResolveOptions): string =>
      this.Module._resolveFilename(specifier, module, false, options)
    resolve.paths = (specifier: string): string[] | null => (isBuiltin(specifier) ? null : module.paths)
    require.resolve = resolve
    require.cache = this.Module._cache
    require.extensions = this.Module._extensions
    require.main = this.main
    return require
  }

  private resolve(specifier: string, parent: Module, options?: ResolveOptions): string {
    if (isBuiltin(specifier)) return specifier
    const target = this.realOf(specifier)
    const starts = options?.paths?.map((folder) => join(this.realOf(posix.resolve(HOME, folder)), 'index.js'))
    const from = starts?.find((start) => tryResolveModule(start, target, false)) ?? starts?.[0]
    return this.host.place.seen(resolveModule(from ?? this.realOf(parent.filename), target, false))
  }

  private require(specifier: string, parent: Module): unknown {
    // pino's thread-stream needs a worker thread, so Petrel has its own version.
    if (isBuiltin(specifier) || specifier === 'thread-stream') return this.builtin(specifier)
    if (this.skipsCompilerHook(specifier)) return {}
    const seen = this.Module._resolveFilename(specifier, parent, false)
    const path = this.realOf(seen)
    const { exports } = this.load(path, parent)
    if (this.pending.has(path)) throw asyncModule(seen)
    const isEsm = this.namespaces.has(path) && this.isEsm(path)
    return (isEsm ? (exports as Record<string, unknown>)['module.exports'] : undefined) ?? exports
  }

  private skipsCompilerHook(specifier: string): boolean {
    if (!COMPILER_HOOKS.test(specifier)) return false
    if (!/^(?:tsconfig|source-map)/.test(specifier)) this.announceTypeScript()
    return true
  }

  /** Packages that load whole directories, such as @fastify/autoload, check these before they accept a `.ts` file. */
  private announceTypeScript(): void {
    Object.assign(this.builtin('process') as object, { [Symbol.for('ts-node.register.instance')]: {} })
    Object.assign(this.Module._extensions, { '.ts': () => {}, '.tsx': () => {} })
  }

  private builtin(specifier: string): unknown {
    return this.host.builtin(specifier.replace(/^node:/, ''))
  }

  private async import(file: string, specifier: string): Promise<unknown> {
    // As in Node, the importing module runs to its end first.
    await undefined
    const path = this.pathToImport(file, specifier)
    if (path !== undefined) {
      this.load(path, undefined)
      await this.pending.get(path)
    }
    return this.findNamespace(file, specifier)?.object
  }

  /** Undefined if there is no file to run. */
  private pathToImport(file: string, specifier: string): string | undefined {
    if (isBuiltin(specifier) || this.skipsCompilerHook(specifier)) return undefined
    try {
      return resolveModule(file, this.realOf(specifier), true)
    } catch (error) {
      // Code that imports an optional package checks for the code of Node's ES module loader.
      const failure = error as NodeJS.ErrnoException
      if (failure.code === 'MODULE_NOT_FOUND') failure.code = 'ERR_MODULE_NOT_FOUND'
      throw failure
    }
  }

  private importerOf(file: string, module: Module): Importer {
    return {
      find: (specifier) => this.findNamespace(file, specifier),
      load: (specifier) => {
        const path = this.pathToImport(file, specifier)
        if (path !== undefined) this.load(path, module)
      },
      loadAsync: async (specifier) => {
        const path = this.pathToImport(file, specifier)!
        // In a cycle, the module that closes it does not wait.
        for (let next: string | undefined = path; next !== undefined; next = this.waitingFor.get(next))
          if (next === file) return
        this.waitingFor.set(file, path)
        this.load(path, module)
        await this.pending.get(path)
        this.waitingFor.delete(file)
      },
      createMeta: () => ({
        url: pathToFileURL(module.filename).href,
        filename: module.filename,
        dirname: module.path,
        main: module === this.main,
        env: (this.builtin('process') as NodeJS.Process).env,
        resolve: (specifier: string): string => {
          if (/^\.{0,2}\//.test(specifier) && tryResolveModule(file, this.realOf(specifier), true) === undefined)
            return new URL(specifier, pathToFileURL(module.filename)).href
          const path = this.pathToImport(file, specifier)
          return path === undefined
            ? specifier.replace(/^(?:node:)?/, 'node:')
            : pathToFileURL(this.host.place.seen(path)).href
        },
      }),
    }
  }

  private findNamespace(file: string, specifier: string): Namespace | undefined {
    const path = isBuiltin(specifier) ? specifier : tryResolveModule(file, this.realOf(specifier), true)
    if (path === undefined) return undefined
    const needsInterop = !isBuiltin(path) && !isDeclaredEsm(file) && this.isEsm(file) && !this.isEsm(path)
    return this.namespaceOf(path, needsInterop ? this.interopNamespaces : this.namespaces)
  }

  private namespaceOf(path: string, namespaces: Map<string, Namespace>): Namespace {
    let namespace = namespaces.get(path)
    if (namespace !== undefined) return namespace
    namespaces.set(path, (namespace = new Namespace()))
    if (isBuiltin(path)) namespace.fill(this.builtin(path), this.builtin(path))
    else {
      const module = this.Module._cache[this.host.place.seen(path)]
      if (module !== undefined && !this.isEsm(path)) this.publish(path, module)
    }
    return namespace
  }

  /** Gives `module.exports` to the ES modules that import it. */
  private publish(path: string, module: Module): void {
    const [native, interop] = [this.namespaces.get(path), this.interopNamespaces.get(path)]
    if (native === undefined && interop === undefined) return
    const exports = module.exports as Record<string, unknown> | undefined
    const isCompiled = exports?.['__esModule'] === true
    const compiledDefault = isCompiled && 'default' in exports ? exports['default'] : exports
    const isTypeScript = isCompiled && /\.tsx?$/.test(path)
    native?.fill(exports, isTypeScript ? compiledDefault : exports)
    interop?.fill(exports, compiledDefault)
    // `export let` is a live binding, also when tsconfig.json has it compiled to CommonJS.
    if (isTypeScript) watchProperties(exports, () => this.publish(path, module))
  }

  private isEsm(path: string): boolean {
    try {
      return !/\.(?:json|node)$/.test(path) && compile(path, this.host.place).isEsm
    } catch {
      // Loading the module reports the error.
      return false
    }
  }

  /** The parent of the main module is null. */
  private load(path: string, parent: Module | null | undefined): Module {
    const seen = this.host.place.seen(path)
    const { _cache: cache } = this.Module
    const known = cache[seen]
    if (known !== undefined) return known
    const module = new this.Module(seen, parent)
    if (parent === null) {
      this.main = Object.assign(module, { id: '.' })
      Object.defineProperty(this.builtin('process'), 'mainModule', {
        value: module,
        writable: true,
        configurable: true,
      })
    }
    cache[seen] = module
    const { isLoadingPackage } = this
    this.isLoadingPackage = parent !== null && isInPackage(path)
    try {
      if (path.endsWith('.json')) module.exports = (this.host.evaluate(compileJson(path, seen)) as () => unknown)()
      else if (path.endsWith('.node')) module.exports = this.host.addon(seen, path) ?? this.refuse(nativeAddon(seen))
      else this.run(path, module, this.compile(path))
      const isEsm = this.isEsm(path) && module.exports === this.namespaces.get(path)!.object
      // Imports keep the first instance of a module that is deleted from `require.cache` and loaded again.
      if (!isEsm && !this.evaluated.has(path)) this.publish(path, module)
      this.evaluated.add(path)
    } catch (error) {
      delete cache[seen]
      if (!isLoadingPackage) this.host.escaped(error)
      throw error
    } finally {
      this.isLoadingPackage = isLoadingPackage
    }
    return module
  }

  private compile(path: string): Compiled {
    try {
      return compile(path, this.host.place)
    } catch (error) {
      if (error instanceof CompileError) this.refuse(error)
      throw error
    }
  }

  private refuse(error: Error): never {
    this.host.unsupported(error)
    throw error
  }

  private run(path: string, module: Module, { script, isEsm, isAsync }: Compiled): void {
    const { host } = this
    const run = host.evaluate(script) as ModuleFunction
    const namespace = isEsm ? this.namespaceOf(path, this.namespaces) : undefined
    module.exports = namespace?.object ?? host.adopt(module.exports)
    const ended = Reflect.apply(run, isEsm ? undefined : module.exports, [
      module.exports,
      this.requireOf(module),
      module,
      module.filename,
      module.path,
      (specifier: unknown) => this.import(path, String(specifier)),
      namespace && new EsmLinker(namespace, this.importerOf(path, module)),
      (weight: number) => host.step(weight),
    ]) as Promise<void> | undefined
    if (isAsync) {
      this.pending.set(path, this.finish(path, module, ended!))
    } else module.loaded = true
  }

  private async finish(path: string, module: Module, ended: Promise<void>): Promise<void> {
    await ended
    this.pending.delete(path)
    module.loaded = true
  }

  private realOf(specifier: string): string {
    const path = specifier.startsWith('file:') ? fileURLToPath(specifier) : specifier
    return this.host.place.real(path)
  }
}

function watchProperties(object: object, changed: () => void): void {
  for (const [name, property] of Object.entries(Object.getOwnPropertyDescriptors(object))) {
    if (!property.writable || !property.configurable) continue
    const set = (value: unknown): void => {
      property.value = value
      changed()
    }
    Object.defineProperty(object, name, { get: () => property.value as unknown, set })
  }
}

function asyncModule(path: string): Error {
  const error = new Error(`require() cannot be used on an ES module with top-level await: ${path}. Use import().`)
  return Object.assign(error, { code: 'ERR_REQUIRE_ASYNC_MODULE' })
}

function nativeAddon(path: string): Error {
  return new Error(
    `petrel: ${path} is a native addon, which can't run in the simulated world. ` +
      'Use a package written in JavaScript, or leave this module out by a variable in `env`.',
  )
}
