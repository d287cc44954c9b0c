import { lookupService } from 'node:dns'
import type { Addresses } from './addresses.ts'

/** Picks an unused port. As on Linux, it avoids the one just freed, to which clients may still be connected. */
export function freePort(addresses: Addresses, taken: { has(port: number): boolean }): number {
  let port = addresses.nextPort()
  while (taken.has(port)) port = addresses.nextPort()
  return port
}

export function checkedPort(given: number | string): number {
  const port = String(given).trim() === '' ? NaN : Number(given)
  // Node's own check throws before anything is looked up.
  if (!Number.isInteger(port) || port < 0 || port > 65_535) lookupService('127.0.0.1', given as number, () => {})
  return port
}

/** The arguments of `connect` and `listen` as options and a callback. */
export function normalizeArguments<Options>(items: readonly unknown[]): [Options, (() => void) | null] {
  const all = Array.isArray(items[0]) ? (items[0] as readonly unknown[]) : items
  const [first, host] = all
  const done = typeof all.at(-1) === 'function' ? (all.at(-1) as () => void) : null
  if (typeof first === 'object' && first !== null) return [first as Options, done]
  if (typeof first === 'string' && !(Number(first) >= 0)) return [{ path: first } as Options, done]
  return [{ port: first, ...(typeof host === 'string' ? { host } : {}) } as Options, done]
}
