/** Applies the edits in each of the ways in which a suite loads code: Node's two loaders, and those of jest and vitest. */
import Module from 'node:module'
import vm from 'node:vm'
import { isMainThread, parentPort } from 'node:worker_threads'
import { watchWebAssembly } from '../embedded.ts'
import { nearFrames } from '../frames.ts'
import { inputTracker } from '../inputs/tracker.ts'
import { type Arguments, intercept } from '../native.ts'
import { state } from '../state.ts'
import { findInstalled } from '../packages/installed.ts'
import { editModule } from './module-hooks.ts'
import { EDITED_MODULES, HOOKS_KEY } from '../packages/files.ts'
import { editSource } from './sources.ts'

const SANDBOX_MAKER = /[\\/]node_modules[\\/](?:jest-environment-node|vitest)[\\/]/

/** Edited code calls `hooks`. */
export function editAsLoaded(hooks: object, sandboxCreated?: (realm: typeof globalThis) => void): void {
  const expose = (global: object): void =>
    void Object.defineProperty(global, Symbol.for(HOOKS_KEY), { value: hooks, configurable: true })
  expose(globalThis)
  intercept(vm, 'createContext', (proceed) => {
    const context = proceed() as vm.Context
    const isSandbox = SANDBOX_MAKER.test(nearFrames()[0]?.file ?? '')
    if (!isSandbox) return context
    expose((state.realm = vm.runInContext('globalThis', context)))
    watchWebAssembly(state.realm)
    inputTracker?.enterSandbox(state.realm)
    sandboxCreated?.(state.realm)
    return context
  })
  intercept(Module.prototype, '_compile', (proceed, [source, path, ...rest]) =>
    proceed([edited(source, path, 'node'), path, ...rest]),
  )
  intercept(vm, 'compileFunction', (proceed, [source, ...rest]) =>
    proceed([edited(source, rest[1]?.filename, 'runner'), ...rest]),
  )
  for (const name of ['runInThisContext', 'runInContext'])
    intercept(vm, name, (proceed, [source, ...rest]) =>
      proceed([edited(source, rest.at(-1)?.filename, 'wrapping runner'), ...rest]),
    )
  editInConstructor('Script', ([source, options]) => edited(source, options?.filename, 'wrapping runner'))
  editInConstructor('SourceTextModule', ([source, options]) => edited(source, options?.identifier, 'runner'))
  editModules()
}

function edited(source: unknown, path: unknown, loader: 'node' | 'runner' | 'wrapping runner'): unknown {
  if (typeof source !== 'string' || typeof path !== 'string') return source
  const marked = inputTracker?.mark(path, source, loader !== 'node') ?? source
  return editSource(path, marked, loader === 'wrapping runner')
}

function editInConstructor(name: 'Script' | 'SourceTextModule', sourceOf: (parameters: Arguments) => unknown): void {
  if (vm[name] === undefined) return
  const proxy = new Proxy(vm[name], {
    construct: (target, parameters, newTarget) =>
      Reflect.construct(target, [sourceOf(parameters), ...parameters.slice(1)], newTarget) as object,
  })
  Object.assign(vm, { [name]: proxy })
}

/** Any hook changes how Node loads modules a little, so a project that needs none gets none. */
function editModules(): void {
  const isLoaderThread = !isMainThread && parentPort === null
  const tracker = inputTracker
  const needsHook = tracker !== undefined || process.env['VITEST'] !== undefined || EDITED_MODULES.some(findInstalled)
  if (isLoaderThread || !needsHook) return

  const mark = tracker && ((url: string, source: string): string => tracker.mark(url, source, false))
  Module.registerHooks({ load: (url, context, next) => editModule(url, next(url, context), mark) })
}
