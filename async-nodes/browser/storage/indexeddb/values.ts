import { isProxy } from 'node:util/types'
import { inspect } from 'node:util'

const { structuredClone } = globalThis

/** The stored values that contain a `File`. */
const withFiles = new WeakSet<object>()

/** Copies a value that a page stores. Before version 24, Node's own clone turns a `File` into a `Blob`. */
export function cloneForStore(value: unknown): unknown {
  if (typeof value === 'string' || typeof value === 'number' || value instanceof File) return value
  const copy = structuredClone(value)
  if (restoreFiles(value, copy, new Set())) withFiles.add(copy as object)
  return copy
}

export function cloneForPage(stored: unknown): unknown {
  if (typeof stored !== 'object' || stored instanceof File) return stored
  const copy = structuredClone(stored)
  if (withFiles.has(stored as object)) restoreFiles(stored, copy, new Set())
  return copy
}

/** A key or a value in one line, for the trace. */
export function show(value: unknown): string {
  return inspect(value, { breakLength: Infinity })
}

/** Files cannot change, so the copy can have the same ones. Returns whether there was one. */
function restoreFiles(original: unknown, copy: unknown, seen: Set<unknown>): boolean {
  const isContainer = typeof copy === 'object' && copy !== null && !ArrayBuffer.isView(copy) && !isProxy(original)
  if (!isContainer || typeof original !== 'object' || original === null || seen.has(copy)) return false
  seen.add(copy)
  let hasFile = false
  for (const [name, item] of Object.entries(copy)) {
    if (typeof item !== 'object') continue
    const own: unknown = Object.getOwnPropertyDescriptor(original, name)?.value
    if (own instanceof File) Reflect.set(copy, name, own)
    hasFile = own instanceof File || restoreFiles(own, item, seen) || hasFile
  }
  return hasFile
}
