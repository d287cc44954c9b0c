import real from 'node:async_hooks'
import { running } from '../host/current.ts'
import type { Program } from '../host/program.ts'

const EVENTS = ['init', 'before', 'after', 'destroy', 'promiseResolve'] as const

/** Node's `async_hooks`. Hooks see only their own program; hooks and stores end with it. */
export function asyncHooksOf(program: Program): object {
  class AsyncLocalStorage extends real.AsyncLocalStorage<unknown> {
    constructor(...options: []) {
      super(...options)
      program.cleanups.push(() => super.disable())
    }
  }
  const createHook = (callbacks: real.HookCallbacks): real.AsyncHook => {
    const guarded = EVENTS.map((name) => {
      const callback = callbacks[name]
      if (typeof callback !== 'function') return [name, callback]
      return [name, (...items: unknown[]) => running === program && program.call(callback, hook, items)]
    })
    const hook: real.AsyncHook = real.createHook(Object.fromEntries(guarded) as real.HookCallbacks)
    program.cleanups.push(() => hook.disable())
    return hook
  }
  return { ...real, AsyncLocalStorage, createHook }
}
