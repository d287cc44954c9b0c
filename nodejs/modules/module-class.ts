import real from 'node:module'
import { posix } from 'node:path'

export interface Module {
  id: string
  filename: string
  path: string
  exports: unknown
  loaded: boolean
  readonly parent: Module | null | undefined
  readonly children: Module[]
  paths: string[]
  require(specifier: string): unknown
  _compile(source: string, filename: string): void
}

export interface ResolveOptions {
  readonly paths?: readonly string[]
}

/** The members of `node:module` that the loader implements. Packages such as module-alias replace some of them. */
export interface ModuleHooks {
  _load(specifier: string, parent: Module): unknown
  _resolveFilename(specifier: string, parent: Module, isMain?: boolean, options?: ResolveOptions): string
  createRequire(from: string | URL): unknown
  syncBuiltinESMExports(): void
}

export interface ModuleClass extends ModuleHooks {
  new (id: string, parent?: Module | null): Module
  /** The loaded modules, by their paths as the program sees them. */
  readonly _cache: Record<string, Module>
  readonly _extensions: Record<string, (module: Module, filename: string) => void>
  readonly prototype: Module
}

const searchPaths = new WeakMap<Module, string[]>()

/** One program's `node:module`. */
export function moduleClassOf(hooks: ModuleHooks, compile: Module['_compile']): ModuleClass {
  const self: ModuleClass = Object.assign(
    class Module {
      // Class fields are slow in a class that is created again for every program.
      declare _compile: typeof compile
      declare id: string
      declare filename: string
      declare path: string
      declare exports: unknown
      declare loaded: boolean
      declare readonly parent: InstanceType<ModuleClass> | null | undefined
      declare readonly children: InstanceType<ModuleClass>[]

      constructor(id = '', parent?: InstanceType<ModuleClass> | null) {
        this.id = id
        this.filename = id
        this.path = posix.dirname(id)
        this.exports = {}
        this.loaded = false
        this.parent = parent
        this.children = []
        parent?.children?.push(this)
      }

      get paths(): string[] {
        if (!searchPaths.has(this)) searchPaths.set(this, packageFolders(this.path))
        return searchPaths.get(this)!
      }

      set paths(paths: string[]) {
        searchPaths.set(this, paths)
      }

      require(specifier: string): unknown {
        return self._load(specifier, this)
      }
    },
    hooks,
    {
      _cache: Object.create(null) as Record<string, Module>,
      // Packages read the keys to learn which files they can load. The loader calls only handlers of other languages.
      _extensions: Object.fromEntries(['.js', '.json', '.node'].map((name) => [name, () => {}])),
      _nodeModulePaths: packageFolders,
      builtinModules: real.builtinModules,
      isBuiltin: real.isBuiltin,
      globalPaths: [],
      enableCompileCache: () => ({ status: 3 }),
      findSourceMap: () => undefined,
      flushCompileCache: () => {},
      getCompileCacheDir: () => undefined,
      getSourceMapsSupport: () => ({ enabled: false, nodeModules: false, generatedCode: false }),
      setSourceMapsSupport: () => {},
      SourceMap: real.SourceMap,
      constants: Reflect.get(real, 'constants') as unknown,
      stripTypeScriptTypes: Reflect.get(real, 'stripTypeScriptTypes') as unknown,
      wrap: real.wrap,
      wrapper: [...(Reflect.get(real, 'wrapper') as string[])],
      _initPaths: () => {},
      _pathCache: {},
      _resolveLookupPaths: (specifier: string, parent: Module) =>
        specifier.startsWith('.') ? [parent.path] : parent.paths,
      _findPath: (specifier: string, paths: readonly string[] | null): string | false => {
        try {
          return hooks._resolveFilename(specifier, new self(''), false, { paths: paths ?? [] })
        } catch {
          return false
        }
      },
    },
  )
  self.prototype._compile = compile
  return Object.assign(self, { Module: self })
}

function packageFolders(folder: string): string[] {
  const above = folder === posix.dirname(folder) ? [] : packageFolders(posix.dirname(folder))
  return folder.endsWith('/node_modules') ? above : [posix.join(folder, 'node_modules'), ...above]
}
