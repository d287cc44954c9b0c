import crypto from 'node:crypto'
import { forwardSavedDate } from '../../nodejs/host/dates.ts'
import { inline } from '../../nodejs/host/guards.ts'
import { type AnyFunction, intercept } from '../../nodejs/host/intercept.ts'

/**
 * Libraries save `Math.random`, `Date` and `getRandomValues` when they are imported. After this call, what they save
 * follows the async node that is running. At any other time it does what it did before.
 */
export function forwardSavedFunctions(): void {
  const webCrypto = Object.getPrototypeOf(crypto.webcrypto) as object
  forward(() => Math, 'random')
  forward(() => Date, 'now')
  forwardSavedDate()
  forward(() => webCrypto, 'getRandomValues')
  forward(() => webCrypto, 'randomUUID')
}

/** During a node's turn, the owner has the simulated function under the same name. */
function forward(findOwner: () => object, name: string): void {
  let isForwarding = false
  intercept(findOwner(), name, (real, self, items) => {
    // Simulated functions call the real ones to validate their arguments.
    if (inline.kind !== 'async node' || isForwarding) return Reflect.apply(real, self, items)
    isForwarding = true
    try {
      return Reflect.apply(Reflect.get(findOwner(), name) as AnyFunction, self, items)
    } finally {
      isForwarding = false
    }
  })
}
