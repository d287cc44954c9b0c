/** What a submission can use. These limits catch mistakes and casual cheating; they are not a sandbox. */
import * as petrel from '../../api/core.ts'
import type { Context, Disk, Tagged, TimerName } from '../../sim/machine/machine.ts'

export type LabContext = Context<Tagged, TimerName>

const EXPORTS = { ...petrel }

/** The only exports that a lab may import. The others include finished implementations of the labs. */
const HELPERS = [
  'invariant',
  'encodePlain',
  'decodePlain',
  'openJournal',
  'appendRecord',
  'syncJournal',
  'readAtomically',
  'writeAtomically',
] as const

function unavailable(name: string, advice: string): () => never {
  return function () {
    throw new Error(`${name} is not available in a lab. ${advice}`)
  }
}

function unavailableObject(name: string, advice: string): object {
  const refuse = unavailable(name, advice)
  return new Proxy(refuse, { get: refuse, set: refuse })
}

/** The module that `import … from 'petrel'` returns. */
export const PETREL_MODULE: object = Object.freeze({
  ...Object.fromEntries(
    Object.keys(EXPORTS).map((name) => [name, unavailableObject(name, `You can import ${HELPERS.join(', ')}.`)]),
  ),
  ...Object.fromEntries(HELPERS.map((name) => [name, EXPORTS[name]])),
})

/** Replaces the globals that would make a run irreproducible. */
export const REPLACED_GLOBALS: Readonly<Record<string, object>> = {
  Math: Object.create(Math, { random: { value: unavailable('Math.random', 'Use ctx.random.') } }) as object,
  ...Object.fromEntries(
    Object.entries({
      Date: 'Use ctx.now.',
      performance: 'Use ctx.now.',
      crypto: 'Use ctx.random.',
      setTimeout: 'Use ctx.setTimer.',
      setInterval: 'Use ctx.setTimer.',
      setImmediate: 'Use ctx.setTimer.',
      fetch: 'Use ctx.send.',
      process: 'Do all I/O through ctx.',
    }).map(([name, advice]) => [name, unavailableObject(name, advice)]),
  ),
}

/** Returns a function that names a property added since now to an object that all nodes can reach. */
export function watchGlobals(): () => string | undefined {
  const shared = new Map<object, string>()
  const add = (name: string, value: unknown): void => {
    if (Object(value) !== value || value === process || shared.has(value as object)) return
    shared.set(value as object, name)
    add(`${name}.prototype`, Object.getOwnPropertyDescriptor(value, 'prototype')?.value)
  }
  // Descriptors avoid the getters that load large parts of Node.js.
  for (const scope of [globalThis, REPLACED_GLOBALS])
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(scope))) add(name, value)
  for (const name of HELPERS) add(name, EXPORTS[name])
  const before = [...shared].map(([object, name]) => ({ object, name, keys: new Set(Reflect.ownKeys(object)) }))
  return () => {
    for (const { object, name, keys } of before) {
      const added = Reflect.ownKeys(object).find((key) => !keys.has(key))
      if (added !== undefined) return `${name}.${String(added)}`
    }
    return undefined
  }
}

/** Copies a message as serialization would, several times faster than `structuredClone`. */
export function copyMessage<T>(value: T): T {
  if (typeof value === 'function') throw new TypeError('A message cannot contain a function. Send plain data.')
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map(copyMessage) as T
  if (Object.getPrototypeOf(value) !== Object.prototype) return structuredClone(value)
  const copy = {} as T
  for (const key in value) copy[key] = copyMessage(value[key])
  return copy
}

/** Wraps the simulator's context, which would give access to the history and to other nodes. */
export function restrictedContext(ctx: LabContext): LabContext {
  const disk: Disk = {
    read: (path) => ctx.disk.read(path)?.slice(),
    append: (path, bytes) => ctx.disk.append(path, bytes),
    write: (path, offset, bytes) => ctx.disk.write(path, offset, bytes),
    truncate: (path, length) => ctx.disk.truncate(path, length),
    rename: (from, to) => ctx.disk.rename(from, to),
    remove: (path) => ctx.disk.remove(path),
    list: (prefix) => ctx.disk.list(prefix),
    sync: () => ctx.disk.sync(),
    durableLength: (path) => ctx.disk.durableLength(path),
    freeBytes: () => ctx.disk.freeBytes(),
  }
  return {
    self: ctx.self,
    disk,
    get now() {
      return ctx.now
    },
    get wallClock() {
      return ctx.wallClock
    },
    get random() {
      return ctx.random
    },
    send: (to, message) => ctx.send(to, copyMessage(message)),
    setTimer: (timer, after) => ctx.setTimer(timer, after),
    cancelTimer: (timer) => ctx.cancelTimer(timer),
    // The prefix keeps a submission from imitating the notes that aim faults.
    note: (event, detail) => ctx.note(`log: ${event}`, copyMessage(detail)),
    introduce: (peer) => ctx.introduce(peer),
    buggify: (label) => ctx.buggify(label),
    outboxLength: (peer) => ctx.outboxLength(peer),
    exit: unavailable('ctx.exit', 'A node must keep running.'),
  }
}
