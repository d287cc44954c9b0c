import { createHash } from 'node:crypto'
import { serialize } from 'node:v8'
import { adopt } from '../../host/realm/adopt.ts'
import { Recent } from '../../modules/recent.ts'
import { HelperThread } from '../helper-thread.ts'
import { refused } from '../refused.ts'
import type { AddonHost } from './adapter.ts'

export type NativeFunction = (...items: unknown[]) => unknown

interface Outcome {
  readonly how: 'return' | 'callback' | 'resolve' | 'reject'
  readonly value: unknown
}

/** Which functions of a package's addon programs may call. Their results must depend on their arguments alone. */
export interface Bridged {
  readonly name: string
  readonly functions: RegExp
  /** Whether to cache results. Meant for deliberately slow functions with small results, such as password hashes. */
  readonly remembers?: boolean
}

const FUNCTION = 'petrel:function'

// Runs addons on a real thread. It loads the whole package, which picks the right binary for the host.
const helper = new HelperThread(`(() => {
  const addons = new Map()
  const load = (from, name) => {
    const local = require('node:module').createRequire(from)
    local(name)
    const modules = new Set([local.cache[local.resolve(name)]])
    for (const module of modules) for (const child of module.children) modules.add(child)
    const word = name.split('/').at(-1)
    const isAddon = ({ id }) => id.endsWith('.node') && id.split('node_modules').at(-1).includes(word)
    // An ES module has no list of children, so search the whole module cache too.
    return [...Object.values(local.cache), ...modules].findLast(isAddon).exports
  }
  const map = (value, change) => change(value) ?? (Array.isArray(value) ? value.map((item) => map(item, change))
    : value?.constructor !== Object ? value
    : Object.fromEntries(Object.getOwnPropertyNames(value).map((key) => [key, map(value[key], change)])))
  const pack = (all) => map(all, (value) => typeof value === 'function' ? '${FUNCTION}' : undefined)
  const unpack = (all) => map(all, (value) =>
    value?.['${FUNCTION}'] ? () => {} : value instanceof Uint8Array ? Buffer.from(value) : undefined)
  return ({ from, name, member, items }) => new Promise((resolve) => {
    const reply = (how) => (value) => resolve({ how, value: pack(value) })
    if (!addons.has(from)) addons.set(from, load(from, name))
    const addon = addons.get(from)
    if (member === undefined) return reply('return')(addon)
    if (items.at(-1)?.['${FUNCTION}'])
      return addon[member](...unpack(items.slice(0, -1)), (...results) => reply('callback')(results))
    const value = addon[member](...unpack(items))
    if (value instanceof Promise) value.then(reply('resolve'), (error) => reply('reject')([error, { ...error }]))
    else reply('return')(value)
  })
})()`)
const remembered = new Recent<Outcome>()

/** Wraps an addon that does no I/O. Its calls run on a real thread, and their results arrive in simulated time. */
export function bridge({ later }: AddonHost, from: string, bridged: Bridged): Record<string, NativeFunction> {
  const { name, functions, remembers } = bridged
  const ask = (member?: string, items: readonly unknown[] = []): Outcome => {
    const request = { from, name, member, items: pack(items) }
    const send = (): Outcome => helper.call(`${name}.${member}`, request)
    const key = (): string => createHash('sha1').update(serialize(request)).digest('hex')
    return adopt(unpack(remembers ? remembered.get(key(), send) : send())) as Outcome
  }
  const call = (member: string, items: readonly unknown[]): unknown => {
    const { how, value } = ask(member, items)
    const label = `${name}.${member}`
    if (how === 'return') return value
    if (how === 'callback')
      return later.complete(label, () => (items.at(-1) as NativeFunction)(...(value as unknown[])))
    return new Promise((resolve, reject) => {
      later.complete(label, () =>
        how === 'resolve' ? resolve(value) : reject(Object.assign(...(value as [Error, object]))),
      )
    })
  }
  const exports = ask().value as Record<string, unknown>
  for (const member of Object.keys(exports).filter((key) => exports[key] === FUNCTION))
    exports[member] = functions.test(member)
      ? (...items: unknown[]) => call(member, items)
      : refused(`the native function ${member} of ${name}`, 'Petrel has no adapter for it.')
  return exports as Record<string, NativeFunction>
}

function pack(value: unknown): unknown {
  if (typeof value === 'function') return { [FUNCTION]: true }
  // Drop abort signals: the call blocks until the work is done, so nothing could cancel it.
  if (value instanceof EventTarget) return undefined
  return value instanceof Uint8Array ? new Uint8Array(value) : mapMembers(value, pack)
}

function unpack(value: unknown): unknown {
  // The stack of the helper thread has the host's paths.
  if (value instanceof Error) return new (value.name === 'TypeError' ? TypeError : Error)(value.message)
  return value instanceof Uint8Array ? Buffer.from(value) : mapMembers(value, unpack)
}

export function mapMembers(value: unknown, change: (member: unknown) => unknown): unknown {
  if (Array.isArray(value)) return Array.from(value, (item) => change(item))
  if (Object.prototype.toString.call(value) !== '[object Object]') return value
  return Object.fromEntries(Object.entries(value as object).map(([key, item]) => [key, change(item)]))
}
