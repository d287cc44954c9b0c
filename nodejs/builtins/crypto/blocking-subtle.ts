import { HelperThread } from '../helper-thread.ts'

const helper = new HelperThread(`([method, items]) => require('node:crypto').subtle[method](...items)`)

/** Calls Node's own `crypto.subtle` and blocks for the result. */
export function callSubtle<Result>(method: string, ...items: readonly unknown[]): Result {
  return helper.call(`crypto.subtle.${method}`, [method, items])
}
