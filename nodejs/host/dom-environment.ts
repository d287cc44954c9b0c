/**
 * vitest's `jsdom` and `happy-dom` environments replace Node's web classes, and add those of a browser. Runs use Node's
 * own, so that a scenario gives the same result in every environment.
 */
import buffer from 'node:buffer'
import { webcrypto } from 'node:crypto'
import { createRequire } from 'node:module'
import perfHooks from 'node:perf_hooks'
import streams from 'node:stream/web'
import url from 'node:url'
import util from 'node:util'
import workerThreads from 'node:worker_threads'

type Globals = Record<string, unknown>
type Properties = Map<string, PropertyDescriptor | undefined>

/** vitest assigns these directly. Its other globals are accessors, all made by the same code. */
const ASSIGNED_NAMES = ['window', 'self', 'top', 'parent', 'jsdom', 'happyDOM']
const FETCH_NAMES = ['fetch', 'FormData', 'Headers', 'MessageEvent', 'Request', 'Response']
const BINARY_CLASS = /^(?:ArrayBuffer|\w+\d(?:Clamped)?Array)$/
const EXPORTED_NAMES: readonly (readonly [module: object, names: RegExp])[] = [
  [buffer, /^(?:Blob|File|atob|btoa)$/],
  [perfHooks, /^[Pp]erformance/],
  [streams, /^[A-Z]/],
  [url, /^URL/],
  [util, /^Text/],
  [workerThreads, /^(?:Message|Broadcast)/],
]

const domNames = listDomNames()

/** Node's own web globals, also where a test environment has replaced them. */
export const nodeGlobals = (domNames.length === 0 ? globalThis : recoverGlobals()) as typeof globalThis

/** The properties of the global object that are not in place: Node's outside a run, and the DOM's during one. */
let absent: Properties | undefined

/** Makes later runs hide the DOM. Only async nodes ask for this, because the body of a script test may use it. */
export function hideDomInRuns(): void {
  const propertyOf = (name: string): PropertyDescriptor | undefined =>
    Object.hasOwn(nodeGlobals, name)
      ? { value: Reflect.get(nodeGlobals, name), writable: true, configurable: true }
      : undefined
  absent ??= new Map(domNames.map((name) => [name, propertyOf(name)]))
}

export function withoutDom<Result>(work: () => Result): Result {
  if (absent === undefined) return work()
  swap(absent)
  try {
    return work()
  } finally {
    swap(absent)
  }
}

function swap(properties: Properties): void {
  for (const [name, property] of properties) {
    properties.set(name, Object.getOwnPropertyDescriptor(globalThis, name))
    if (property === undefined) Reflect.deleteProperty(globalThis, name)
    else Object.defineProperty(globalThis, name, property)
  }
}

function listDomNames(): readonly string[] {
  const getterOf = (name: string): string | undefined =>
    Object.getOwnPropertyDescriptor(globalThis, name)?.get?.toString()
  const domGetter = getterOf('document')
  if (domGetter === undefined) return []
  const accessors = Object.getOwnPropertyNames(globalThis).filter((name) => getterOf(name) === domGetter)
  return [...new Set([...accessors, ...ASSIGNED_NAMES, ...FETCH_NAMES, 'URL'])]
}

/** No module exports the classes of `fetch`, so they come from undici, which is also where Node takes them from. */
function recoverGlobals(): Globals {
  const globals: Globals = { ...recoverEventClasses(), crypto: webcrypto, Crypto: webcrypto.constructor }
  for (const [module, pattern] of EXPORTED_NAMES)
    for (const name of Object.keys(module)) if (pattern.test(name)) globals[name] = Reflect.get(module, name)
  // jsdom's typed arrays belong to another realm, and a clone belongs to this one.
  for (const name of domNames.filter((one) => BINARY_CLASS.test(one)))
    globals[name] = structuredClone(Reflect.construct(Reflect.get(globalThis, name), [0]) as object).constructor
  // undici saves and extends these classes while it loads.
  const known = Object.entries(globals).filter(([name]) => domNames.includes(name))
  const properties: Properties = new Map(known.map(([name, value]) => [name, { value, configurable: true }]))
  swap(properties)
  try {
    const undici = createRequire(import.meta.url)('undici') as Globals
    for (const name of FETCH_NAMES) globals[name] = undici[name]
  } finally {
    swap(properties)
  }
  return globals
}

/** No module exports these classes either, but aborting a signal of Node's own creates an instance of each. */
function recoverEventClasses(): Globals {
  const NodeAbortController = util.transferableAbortController().constructor as typeof AbortController
  const controller = new NodeAbortController()
  const { signal } = controller
  let NodeEvent!: typeof Event
  signal.addEventListener('abort', (event) => (NodeEvent = event.constructor as typeof Event))
  controller.abort()
  class CustomEvent extends NodeEvent {
    readonly detail: unknown

    constructor(type: string, init: { readonly bubbles?: boolean; readonly detail?: unknown } = {}) {
      super(type, init)
      this.detail = init.detail ?? null
    }
  }
  return {
    AbortController: NodeAbortController,
    AbortSignal: signal.constructor,
    CustomEvent,
    DOMException: (signal.reason as DOMException).constructor,
    Event: NodeEvent,
    EventTarget: Object.getPrototypeOf(signal.constructor),
  }
}
