/** Treats arrays, records, Maps, Sets and typed arrays alike, as lists of items. */

export type ContainerKind = 'array' | 'record' | 'map' | 'set' | 'bytes'

/** Returns undefined for a primitive, and for an object whose contents cannot be copied, such as a `Date`. */
export function kindOf(value: unknown): ContainerKind | undefined {
  if (typeof value !== 'object' || value === null) return undefined
  if (Array.isArray(value)) return 'array'
  if (value.constructor === Object) return 'record'
  if (value instanceof Map) return 'map'
  if (value instanceof Set) return 'set'
  if (ArrayBuffer.isView(value)) return 'bytes'
  return Object.prototype.toString.call(value) === '[object Object]' ? 'record' : undefined
}

/** Returns a new list. For a record or a Map, keys and values alternate. */
export function listItems(container: object, kind: ContainerKind): unknown[] {
  const items: unknown[] = []
  switch (kind) {
    case 'record':
      for (const field of Object.keys(container)) items.push(field, (container as Record<string, unknown>)[field])
      return items
    case 'map':
      for (const [key, value] of container as Map<unknown, unknown>) items.push(key, value)
      return items
    default:
      return [...(container as Iterable<unknown>)]
  }
}

/** The inverse of `listItems`: returns a new container of the same class as `model`. It may keep `items`. */
export function withItems(model: object, kind: ContainerKind, items: unknown[]): object {
  switch (kind) {
    case 'array':
      return items
    case 'set':
      return new Set(items)
    case 'bytes':
      return copyBytes(model)
    case 'map': {
      const map = new Map<unknown, unknown>()
      for (let index = 0; index < items.length; index += 2) map.set(items[index], items[index + 1])
      return map
    }
    case 'record': {
      const record = model.constructor === Object ? {} : Object.create(Object.getPrototypeOf(model))
      for (let index = 0; index < items.length; index += 2) record[items[index] as string] = items[index + 1]
      return record
    }
  }
}

/** Copies any typed array. A Buffer's own `slice` would share its memory. */
export function copyBytes(bytes: object): object {
  return Uint8Array.prototype.slice.call(bytes)
}

/** Whether `data` is or contains one of `objects`. */
export function containsAny(data: unknown, objects: ReadonlySet<unknown>): boolean {
  const kind = kindOf(data)
  if (kind === undefined) return false
  return objects.has(data) || listItems(data as object, kind).some((item) => containsAny(item, objects))
}
