/** What the wrappers of other packages share. Each function throws if a package is not as expected. */
import { type AnyFunction, type Arguments, intercept } from '../native.ts'
import type { WrapperName } from './files.ts'

// oxlint-disable-next-line typescript/no-explicit-any -- each wrapper knows the exports of its package
export type Exports = any
/** Returns the new exports of a CommonJS module, or nothing if it has changed the given ones. */
export type Wrapper = (exports: Exports) => object | void
export type Wrappers = Readonly<Partial<Record<WrapperName, Wrapper>>>

export function requireFunction(object: object, name: string): AnyFunction {
  const value: unknown = Reflect.get(object, name)
  if (typeof value !== 'function') throw new TypeError(`${name} is not a function`)
  return value as AnyFunction
}

export const wrapMethod: typeof intercept = (object, name, around) => {
  requireFunction(object, name)
  return intercept(object, name, around)
}

/** Returns a constructor that reports each new instance, also those of its subclasses. */
export function watchInstances<Instance extends object>(
  constructor: AnyFunction,
  created: (instance: Instance, parameters: Arguments) => void,
): AnyFunction {
  return new Proxy(constructor, {
    construct: (target, parameters, newTarget) => {
      const instance = Reflect.construct(target, parameters, newTarget) as Instance
      created(instance, parameters)
      return instance
    },
  })
}

/** Returns the exports with one replaced. They are a copy if a bundler has made them read-only. */
export function replaceExport(exports: object, name: string, value: unknown): object {
  const descriptor = { value, enumerable: true, configurable: true, writable: true }
  if (Reflect.set(exports, name, value) || Reflect.defineProperty(exports, name, descriptor)) return exports
  return Object.defineProperties({}, { ...Object.getOwnPropertyDescriptors(exports), [name]: descriptor })
}
