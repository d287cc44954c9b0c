/** Gives one load of a page a jsdom window, whose realm has the tab's clock, storage and network. */
import { runInContext } from 'node:vm'
import { running } from '../../../nodejs/host/current.ts'
import { mustBeFunction } from '../../../nodejs/host/arguments.ts'
import type { Program } from '../../../nodejs/host/program.ts'
import { BYTES, simulateRealm } from '../../../nodejs/host/realm/realm.ts'
import { reclaimMemory } from '../../../nodejs/host/realm/reclaim.ts'
import { countPromiseSteps } from '../../isolation/promise-steps.ts'
import { type Dom, type DomObject, type Jsdom, type JsdomError, put } from './dom.ts'
import { PageTargets } from './event-targets.ts'
import { installFetch } from './fetch-promises.ts'
import { createFormDataClass } from './form-data.ts'
import { installNamedFields } from './form-fields.ts'
import { installLayout } from './layout.ts'
import { installPostMessage } from './messages.ts'
import { watchElements } from './missing-elements.ts'
import { watchMembers } from './missing-members.ts'
import { installPopovers } from './popovers.ts'

/** What a window begins with, and where its `import()` leads. */
export interface WindowContent {
  readonly jsdom: Jsdom
  readonly html: string
  readonly importModule: (specifier: unknown) => Promise<object>
}

export interface WindowSetup {
  readonly url: URL
  /** The globals that the tab provides itself. */
  readonly globals: Readonly<Record<string, unknown>>
  /** The accessors of IndexedDB, if the tab has it. */
  readonly window: PropertyDescriptorMap
  /** Properties that replace jsdom's. */
  readonly document: PropertyDescriptorMap
  readonly navigator: PropertyDescriptorMap
}

/** The window takes these from the node as they are, so that requests, streams and clones accept their objects. */
// oxfmt-ignore
const FROM_NODE = [
  ...BYTES, 'Blob', 'File', 'Headers', 'Response', 'URL', 'URLSearchParams', 'TextEncoder', 'TextDecoder',
  'TextEncoderStream', 'TextDecoderStream', 'ReadableStream', 'WritableStream', 'TransformStream', 'CompressionStream',
  'DecompressionStream', 'MessageChannel', 'MessagePort', 'performance', 'PerformanceObserver', 'crypto', 'CryptoKey',
  'structuredClone',
]
/** The tab's own APIs make instances of Node's classes with these names. */
const IN_BOTH_REALMS = ['Event', 'EventTarget', 'MessageEvent', 'CloseEvent', 'ProgressEvent', 'DOMException']

export function createWindow({ jsdom, html, importModule }: WindowContent, program: Program, setup: WindowSetup): Dom {
  const virtualConsole = new jsdom.VirtualConsole()
  virtualConsole.on('jsdomError', (error) => report(error, program))
  // The HTML has no scripts left, so this option only makes attributes such as `onclick` and added scripts work.
  const options = { url: setup.url.href, virtualConsole, runScripts: 'dangerously', beforeParse: installNamedFields }
  const dom = new jsdom.JSDOM(html, options)
  const { window } = dom
  const queueTask = (task: () => void): void => void program.wake(task, 0)
  simulateWindowRealm(dom, program, importModule)
  for (const name of FROM_NODE) put(window, name, Reflect.get(globalThis, name))
  for (const name of IN_BOTH_REALMS) acceptInstances(window[name], setup.globals[name] ?? Reflect.get(globalThis, name))
  for (const [name, value] of Object.entries(setup.globals))
    if (!IN_BOTH_REALMS.includes(name) && name !== 'StorageEvent') put(window, name, value)
  const targets = new PageTargets(window)
  targets.copyClasses(setup.globals)
  put(window, 'console', createConsole(window))
  put(window, 'FormData', createFormDataClass(window))
  installFetch(window)
  installTimers(window)
  installLayout(window, queueTask)
  installPopovers(window, queueTask)
  installPostMessage(window, queueTask)
  Object.defineProperties(window, targets.watchDatabase(setup.window))
  Object.defineProperties(window['document'], setup.document)
  Object.defineProperties(window['navigator'], setup.navigator)
  watchMembers(window, program.absent)
  watchElements(window, program.absent)
  program.cleanups.push(reclaimMemory)
  return dom
}

function report(error: JsdomError, program: Program): void {
  if (running !== program || program.hasEnded) return
  // jsdom has already offered this error to the page's listeners.
  if (/^unhandled.exception$/.test(error.type)) program.uncaught(error.cause ?? error.detail, 'reported')
  else if (/^not.implemented$/.test(error.type)) program.absent.probed(error.message.replace(/^not implemented: /i, ''))
}

function simulateWindowRealm(dom: Dom, program: Program, importModule: WindowContent['importModule']): void {
  const context = dom.getInternalVMContext()
  const scope = runInContext('globalThis', context) as typeof globalThis
  const { random } = Math
  simulateRealm(context, {
    wallClock: () => program.ctx.wallClock,
    random,
    queueMicrotask,
    stackOf: program.stackOf,
    step: (weight) => program.step(weight),
    search: (...items) => program.search(...items),
    importModule,
  })
  countPromiseSteps(scope)
  Reflect.deleteProperty(scope, 'global')
  program.prototypeOf = (name) => (Reflect.get(scope, name) as { readonly prototype: object }).prototype
}

function acceptInstances(own: object, other: unknown): void {
  const isInstance = Function.prototype[Symbol.hasInstance]
  Object.defineProperty(own, Symbol.hasInstance, {
    value(this: object, value: unknown): boolean {
      return isInstance.call(this, value) || (this === own && isInstance.call(other, value))
    },
  })
}

/** The timers of a browser are numbers. */
function installTimers(window: DomObject): void {
  const starters = { setTimeout, setInterval }
  for (const [name, start] of Object.entries(starters))
    put(
      window,
      name,
      function startTimer(this: unknown, callback: () => void, ms?: number, ...items: unknown[]): number {
        mustBeFunction(callback)
        return Number(Reflect.apply(start, this, [() => Reflect.apply(callback, window, items), ms]))
      },
    )
  for (const name of ['clearTimeout', 'clearInterval']) put(window, name, clearTimeout)
}

/** Node would print the inside of jsdom's objects, which has real times and counters. */
function createConsole(window: DomObject): object {
  const real = console as unknown as Readonly<Record<string, (...items: unknown[]) => void>>
  const isOfDom = (item: unknown): boolean => item instanceof window['Event'] || item instanceof window['EventTarget']
  const describe = (item: unknown): unknown => (isOfDom(item) ? `[${(item as object).constructor.name}]` : item)
  const methods = Object.keys(real).filter((name) => typeof real[name] === 'function')
  return Object.fromEntries(methods.map((name) => [name, (...items: unknown[]) => real[name]!(...items.map(describe))]))
}
