/** Observes the results of scrypt and PBKDF2. A stored hash that contains one is of the password that a request has sent. */
import crypto from 'node:crypto'
import { toBytes } from '../hashing/remembered.ts'
import { intercept, isThenable } from '../native.ts'
import type { Wrappers } from '../packages/wrapping.ts'
import { type Origin, origins } from '../state.ts'

export interface KeyListener {
  derivedKey(origin: Origin, key: Buffer): void
}

/** Returns the wrappers for the packages that derive keys themselves. */
export function watchDerivedKeys(listener: KeyListener): Wrappers {
  watchResults(crypto, ['scrypt', 'scryptSync', 'pbkdf2', 'pbkdf2Sync'], listener)
  watchResults(Object.getPrototypeOf(crypto.webcrypto.subtle), ['deriveBits'], listener)
  return { nobleScrypt: (exports) => watchResults(exports, ['scrypt', 'scryptAsync'], listener) }
}

function watchResults(functions: object, names: readonly string[], listener: KeyListener): void {
  for (const name of names)
    intercept(functions, name, (proceed, parameters) => {
      const origin = origins.getStore()
      if (origin === undefined) return proceed()
      const report = (result: unknown): unknown => {
        const key = toBytes(result)
        if (key !== undefined) listener.derivedKey(origin, key)
        return result
      }
      const callback: unknown = parameters.at(-1)
      if (typeof callback === 'function')
        return proceed([...parameters.slice(0, -1), (error: unknown, key: unknown) => callback(error, report(key))])
      const result = proceed()
      return isThenable(result) ? result.then(report) : report(result)
    })
}
