import { constants, createContext, runInContext, Script } from 'node:vm'
import type { Context, CreateContextOptions } from 'node:vm'
import { mayBeEndless } from '../../modules/endless-patterns.ts'
import type { StackOf } from '../stacks.ts'
import { simulateBackgroundWork } from './background-work.ts'
import { localize } from './locale.ts'
import { dateArguments } from './time-zone.ts'
import { reachableFrom, Untouched } from './untouched.ts'
import { translateCallSites } from './call-sites.ts'
import { rememberAwaiters } from '../call-sites.ts'

/** The simulated clock, randomness and limits that a realm's built-ins use. */
export interface Clockwork {
  /** Milliseconds since the epoch. */
  wallClock(): number
  /** Returns a number in [0, 1). */
  random(): number
  queueMicrotask(callback: () => void): void
  /** `import()` in code that is not a module. */
  importModule(specifier: unknown): unknown
  readonly stackOf: StackOf
  /** Counts work done without yielding, to detect infinite loops. */
  step(weight: number): void
  /** Runs a regular expression match under a time limit. */
  search(expression: RegExp, method: string, text: string, find: () => unknown): unknown
}

/** Globals that use no clock, randomness or sockets. Programs share them with the host. */
const PLATFORM = [
  'AbortController',
  'Blob',
  'Buffer',
  'ByteLengthQueuingStrategy',
  'CloseEvent',
  'CountQueuingStrategy',
  'Crypto',
  'CryptoKey',
  'CustomEvent',
  'DOMException',
  'ErrorEvent',
  'Event',
  'EventTarget',
  'FormData',
  'Headers',
  'MessageEvent',
  'Navigator',
  'Performance',
  'PerformanceEntry',
  'PerformanceMeasure',
  'PerformanceObserverEntryList',
  'PerformanceResourceTiming',
  'QuotaExceededError',
  'ReadableByteStreamController',
  'ReadableStream',
  'ReadableStreamBYOBReader',
  'ReadableStreamBYOBRequest',
  'ReadableStreamDefaultController',
  'ReadableStreamDefaultReader',
  'SubtleCrypto',
  'TextDecoder',
  'TextDecoderStream',
  'TextEncoder',
  'TextEncoderStream',
  'TransformStream',
  'TransformStreamDefaultController',
  'URL',
  'URLPattern',
  'URLSearchParams',
  'WritableStream',
  'WritableStreamDefaultController',
  'WritableStreamDefaultWriter',
  'atob',
  'btoa',
]

/** Binary types are passed to and from Node's library, so all realms must use the same classes. */
export const BYTES = [
  'ArrayBuffer',
  'SharedArrayBuffer',
  'DataView',
  'Uint8Array',
  'Uint8ClampedArray',
  'Int8Array',
  'Uint16Array',
  'Int16Array',
  'Uint32Array',
  'Int32Array',
  'Float32Array',
  'Float64Array',
  'BigInt64Array',
  'BigUint64Array',
]

/**
 * Installs the simulated clock and randomness. It runs inside the realm, so that the errors, dates and promises that it
 * creates belong to that realm.
 */
const SETUP = new Script(
  `(function (clockwork, host, mayBeEndless, dateArguments, rememberAwaiters) {
  'use strict'
  const Real = Date
  const SimulatedDate = function Date(...parts) {
    if (new.target === undefined) return new Real(clockwork.wallClock()).toString()
    const target = new.target === SimulatedDate ? Real : new.target
    return Reflect.construct(Real, parts.length === 0 ? [Math.floor(clockwork.wallClock())] : dateArguments(parts), target)
  }
  Object.defineProperty(SimulatedDate, 'length', { value: 7 })
  Object.defineProperty(SimulatedDate, 'prototype', { value: Real.prototype, writable: false })
  SimulatedDate.now = () => Math.floor(clockwork.wallClock())
  SimulatedDate.parse = Real.parse
  SimulatedDate.UTC = Real.UTC
  Real.prototype.constructor = SimulatedDate
  globalThis.Date = SimulatedDate

  // A format without a date is one of now.
  const format = Object.getOwnPropertyDescriptor(Intl.DateTimeFormat.prototype, 'format').get
  const { formatToParts } = Intl.DateTimeFormat.prototype
  Object.defineProperty(Intl.DateTimeFormat.prototype, 'format', {
    configurable: true,
    get() {
      const own = format.call(this)
      return (date = clockwork.wallClock()) => own(date)
    },
  })
  Intl.DateTimeFormat.prototype.formatToParts = function (date = clockwork.wallClock()) {
    return formatToParts.call(this, date)
  }
  delete globalThis.Temporal
  delete Real.prototype.toTemporalInstant

  Error.prepareStackTrace = (error, frames) => clockwork.stackOf(error, frames)
  const capture = Error.captureStackTrace
  Error.captureStackTrace = function captureStackTrace(error, above) {
    capture(error, typeof above === 'function' ? above : captureStackTrace)
    if (above === undefined) rememberAwaiters(error)
  }

  Math.random = () => clockwork.random()
  const { then } = Promise.prototype
  Promise.prototype.then = function (done, failed) {
    clockwork.step(20)
    return then.call(this, done, failed)
  }
  // Code that is put together at run time may have been instrumented, too.
  Object.defineProperty(globalThis, 'petrelStep', { value: (weight) => clockwork.step(weight) })
  Object.defineProperty(globalThis, 'jitiImport', { value: (specifier) => clockwork.importModule(specifier) })
  const { exec, [Symbol.split]: split, [Symbol.matchAll]: matchAll } = RegExp.prototype
  const find = (method, work) => ({
    value(text, ...more) {
      const string = String(text)
      const limit = typeof more[0] === 'number' ? more[0] : ''
      return clockwork.search(this, method + limit, string, () => work.call(this, string, ...more))
    },
    configurable: true,
    writable: true,
  })
  const guards = {
    exec: find('exec', exec),
    [Symbol.split]: find('split', split),
    [Symbol.matchAll]: find('matchAll', function (text) { return [...matchAll.call(this, text)].values() }),
  }
  // A program may have its own function named RegExp, and RegExp(frozen) returns its argument.
  const RegExpPrototype = RegExp.prototype
  const isPlain = (value) =>
    Object(value) === value && Object.getPrototypeOf(value) === RegExpPrototype && Object.isExtensible(value) && !Object.hasOwn(value, 'exec')
  const guarded = (value) =>
    isPlain(value) && mayBeEndless(value.source, value.flags) ? Object.defineProperties(value, guards) : value
  Object.defineProperty(globalThis, 'petrelRegExp', { value: guarded })
  // A pattern that is a text becomes an expression in there.
  for (const [name, flags] of [['match', ''], ['matchAll', 'g'], ['search', '']]) {
    const own = String.prototype[name]
    const method = {
      [name](pattern) {
        const isText = typeof pattern === 'string' && mayBeEndless(pattern)
        return own.call(this, isText ? guarded(new RegExp(pattern, flags)) : pattern)
      },
    }
    Object.defineProperty(String.prototype, name, { value: method[name] })
  }
  globalThis.queueMicrotask = (callback) => clockwork.queueMicrotask(callback)

  // When memory is reclaimed is up to the engine: it must not show.
  globalThis.WeakRef = class WeakRef {
    #target
    constructor(target) { this.#target = target }
    deref() { return this.#target }
  }
  globalThis.FinalizationRegistry = class FinalizationRegistry {
    register() {}
    unregister() { return false }
  }

  // Node's own library makes values of another realm: \`instanceof\` must know them.
  const isInstance = Function.prototype[Symbol.hasInstance]
  for (const name of ['Array', 'Date', 'Error', 'Function', 'Map', 'Object', 'Promise', 'RangeError', 'RegExp', 'Set', 'SyntaxError', 'TypeError']) {
    const [own, other] = [globalThis[name], host[name]]
    Object.defineProperty(own, Symbol.hasInstance, {
      value(value) { return isInstance.call(this, value) || (this === own && isInstance.call(other, value)) },
    })
  }
  globalThis.global = globalThis
  // graceful-fs and undici define permanent global symbols, after which every start would need a new realm.
  const { defineProperty: define } = Object
  const scope = globalThis
  Object.defineProperty = {
    defineProperty(target, key, descriptor) {
      const isGlobalSymbol = target === scope && typeof key === 'symbol'
      return define(target, key, isGlobalSymbol ? { ...descriptor, configurable: true } : descriptor)
    },
  }.defineProperty
  // Before version 24 Node adds these to its main realm only.
  for (const name of ['dispose', 'asyncDispose'])
    if (Symbol[name] === undefined) Object.defineProperty(Symbol, name, { value: host.Symbol[name] })

  let pattern
  new Promise((resolve) => { pattern = resolve })
  const iterators = [[].values(), ''[Symbol.iterator](), new Map().keys(), new Set().keys(), ''.matchAll(/x/g)]
  if (globalThis.Iterator !== undefined) iterators.push([].values().map(String), Iterator.from({ next() {} }))
  const functions = [function* () {}, async () => {}, async function* () {}]
  return { hidden: [...iterators, ...functions].map(Object.getPrototypeOf), pattern }
})`,
  { filename: 'petrel:realm' },
)

/** Clears `RegExp.$1` and its relatives. */
const FORGET_LAST_MATCH = new Script(`() => /(?:)/.exec('')`, { filename: 'petrel:realm' })

type SetUp = (
  clockwork: Clockwork,
  host: unknown,
  mayBeEndless: (pattern: string, flags?: string) => boolean,
  inZone: typeof dateArguments,
  captured: typeof rememberAwaiters,
) => Intrinsics

/** No-op hooks for a realm whose program has ended. */
const INACTIVE: Clockwork = {
  wallClock: () => 0,
  random: () => 0,
  queueMicrotask: () => {},
  importModule: () => {},
  stackOf: String,
  step: () => {},
  search: () => null,
}

type Globals = Readonly<Record<string, unknown>>

/**
 * Built-ins that are reachable only through their global name. A program that never reads the global cannot have
 * changed them, so they need no check when the realm is reused.
 */
const LAZILY_TRACKED = [
  'Atomics',
  'Date',
  'Intl',
  'JSON',
  'Map',
  'Math',
  'Proxy',
  'Set',
  'WeakMap',
  'WeakSet',
  'WebAssembly',
]

/** Intrinsics that the setup script collects from a realm. */
interface Intrinsics {
  /** Objects that have no global name, such as the prototype of array iterators. */
  readonly hidden: readonly object[]
  /** An unmodified function that programs cannot reach, used as a reference for hidden classes. */
  readonly pattern: object
}

/**
 * The global scope of one program, isolated from Petrel and from other programs. It is reused for the next process if
 * it can be restored to its initial state.
 */
export class Realm {
  readonly context: Context
  isReusable = true
  private readonly scope: object
  private readonly clockwork: Clockwork
  private readonly language = new Untouched()
  /** Snapshots of the lazily tracked built-ins that a program has accessed. */
  private readonly asked: Untouched[] = []
  /** The realm's initial globals. */
  private readonly names: Map<PropertyKey, unknown>
  /**
   * Accessors for the current program's globals. Redefining them for each process would deoptimize code that uses them.
   */
  private readonly given: ReadonlyMap<PropertyKey, PropertyDescriptor>
  private globals: Globals
  private readonly lazyGetters = new Map<PropertyKey, () => unknown>()
  private readonly reflect: PropertyDescriptorMap
  private readonly values = new WeakMap<Script, unknown>()
  private readonly resetFormatter: () => void

  constructor(clockwork: Clockwork, globals: Globals) {
    this.clockwork = { ...clockwork }
    this.globals = globals
    this.context = createContext(constants.DONT_CONTEXTIFY as unknown as Context)
    this.scope = runInContext('globalThis', this.context) as object
    this.given = new Map(Object.keys(globals).map((name) => [name, this.defineAccessor(name)]))
    const host = globalThis as Globals
    const shared = [...PLATFORM, ...BYTES].filter((name) => host[name] !== undefined)
    for (const name of shared) put(this.scope, name, host[name])
    const { hidden, pattern } = simulateRealm(this.context, this.clockwork)
    this.resetFormatter = translateCallSites((this.scope as typeof globalThis).Error)
    const own = Reflect.ownKeys(this.scope).filter((name) => !this.given.has(name))
    this.names = new Map(own.map((name) => [name, Reflect.get(this.scope, name) as unknown]))
    const formatter = Object.getOwnPropertyDescriptor(this.names.get('Error'), 'prepareStackTrace')!
    const accessor = [...this.given.values(), formatter].flatMap(({ get, set }) => [get, set])
    const found = new Set<unknown>([this.scope, ...shared.map((name) => host[name]), ...accessor])
    const common = own.filter((name) => !LAZILY_TRACKED.includes(name as string)).map((name) => this.names.get(name))
    for (const object of reachableFrom([...common, ...hidden], found)) this.language.add(object, pattern)
    for (const name of LAZILY_TRACKED) if (this.names.has(name)) this.trackLazily(name, pattern, new Set(found))
    this.reflect = Object.getOwnPropertyDescriptors(this.names.get('Reflect'))
    this.renew()
  }

  /** Installs a new `Reflect`, because reflect-metadata adds a permanent property to it, and clears `RegExp.$1`. */
  private renew(): boolean {
    const value: unknown = Object.create(this.prototypeOf('Object'), this.reflect)
    this.names.set('Reflect', value)
    ;(this.evaluate(FORGET_LAST_MATCH) as () => void)()
    return Reflect.set(this.scope, 'Reflect', value)
  }

  /** Tracks changes to a built-in from the first access to its global. */
  private trackLazily(name: string, pattern: object, found: Set<unknown>): void {
    const { scope, asked } = this
    const value = this.names.get(name)
    const parts = new Untouched()
    for (const object of reachableFrom([value], found)) parts.add(object, pattern)
    const ask = (now: unknown): void => {
      asked.push(parts)
      put(scope, name, now)
    }
    const get = (): unknown => {
      ask(value)
      return value
    }
    Object.defineProperty(scope, name, { get, set: ask, enumerable: false, configurable: true })
    this.lazyGetters.set(name, get)
  }

  /** Prepares the realm for the next process. */
  begin(clockwork: Clockwork, globals: Globals): void {
    Object.assign(this.clockwork, clockwork)
    this.globals = globals
  }

  private defineAccessor(name: string): PropertyDescriptor {
    const { scope } = this
    const get = (): unknown => this.globals[name]
    const set = (value: unknown): void => put(scope, name, value)
    const descriptor = { get, set, enumerable: false, configurable: true }
    Object.defineProperty(scope, name, descriptor)
    return descriptor
  }

  /** The original prototype of one of the language's classes. */
  prototypeOf(name: string): object {
    // Reading the global marks a lazily tracked class as used.
    if (this.lazyGetters.has(name)) Reflect.get(this.scope, name)
    return (this.names.get(name) as { readonly prototype: object }).prototype
  }

  /** `vm.createContext`, with this realm's clock, locale and random numbers. */
  createContext(object: object, options?: CreateContextOptions): Context {
    const context = createContext(object, options)
    // Node mirrors globals on the object, whose own properties would hide the language's during the setup.
    const isMirrored = context === object
    const own = isMirrored ? Object.getOwnPropertyDescriptors(object) : {}
    const prototype = Object.getPrototypeOf(context) as object | null
    const reset = (to: object | null): void => {
      if (!isMirrored) return
      for (const key of Reflect.ownKeys(object)) Reflect.deleteProperty(object, key)
      Reflect.setPrototypeOf(object, to)
    }
    reset(null)
    const scope = runInContext('this', context) as typeof globalThis
    simulateRealm(context, this.clockwork)
    for (const name of ['global', 'queueMicrotask']) Reflect.deleteProperty(scope, name)
    reset(prototype)
    for (const key of Reflect.ownKeys(own)) Reflect.defineProperty(object, key, Reflect.get(own, key))
    return context
  }

  evaluate(script: Script): unknown {
    let value = this.values.get(script)
    if (value === undefined) this.values.set(script, (value = script.runInContext(this.context)))
    return value
  }

  /** Resets the realm after its program has ended. Returns false if a change cannot be undone. */
  end(): boolean {
    Object.assign(this.clockwork, INACTIVE)
    this.globals = {}
    this.resetFormatter()
    if (!this.isReusable) return false
    let known = 0
    for (const name of Reflect.ownKeys(this.scope)) {
      const accessor = this.given.get(name)
      const { value, get } = Reflect.getOwnPropertyDescriptor(this.scope, name)!
      if (accessor !== undefined) {
        if (get !== accessor.get && !Reflect.defineProperty(this.scope, name, accessor)) return false
      } else if (!this.names.has(name)) {
        if (!Reflect.deleteProperty(this.scope, name)) return false
        continue
      } else if (get === undefined ? !Object.is(value, this.names.get(name)) : get !== this.lazyGetters.get(name))
        return false
      known++
    }
    if (known !== this.names.size + this.given.size) return false
    return [this.language, ...this.asked].every((parts) => parts.restore()) && this.renew()
  }
}

/** Gives a new realm the simulated clock, locale, random numbers and loop counters. */
export function simulateRealm(context: Context, clockwork: Clockwork): Intrinsics {
  const scope = runInContext('this', context) as typeof globalThis
  localize(scope)
  simulateBackgroundWork(scope)
  return (SETUP.runInContext(context) as SetUp)(clockwork, globalThis, mayBeEndless, dateArguments, rememberAwaiters)
}

function put(scope: object, name: string, value: unknown): void {
  Object.defineProperty(scope, name, { value, writable: true, configurable: true })
}
