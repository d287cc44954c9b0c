type Fields = Record<string, unknown>

/**
 * A snapshot of all objects reachable from a root, which can be restored repeatedly. Objects are restored in place, so
 * references from closures and property memories stay valid. State held only by a closure, a `#private` field or a
 * WeakMap is not captured.
 */
export class Savepoint {
  private readonly restorers: (() => void)[] = []

  /** Objects in `unchanging` are skipped. */
  constructor(root: object, unchanging: readonly object[] = []) {
    const visited = new Set<unknown>([root, ...unchanging])
    const left = [root]
    for (let next = left.pop(); next !== undefined; next = left.pop()) {
      for (const held of this.save(next)) {
        if (typeof held !== 'object' || held === null || visited.has(held)) continue
        visited.add(held)
        left.push(held)
      }
    }
  }

  restore(): void {
    for (const restore of this.restorers) restore()
  }

  /** Saves one object and returns the values that it refers to. */
  private save(object: object): readonly unknown[] {
    if (ArrayBuffer.isView(object)) {
      const bytes = new Uint8Array(object.buffer, object.byteOffset, object.byteLength)
      const saved = bytes.slice()
      this.restorers.push(() => bytes.set(saved))
      return []
    }
    if (object instanceof Map) {
      const entries = [...object]
      this.restorers.push(() => {
        object.clear()
        for (const [key, value] of entries) object.set(key, value)
      })
      return entries.flat()
    }
    if (object instanceof Set) {
      const items = [...object]
      this.restorers.push(() => {
        object.clear()
        for (const item of items) object.add(item)
      })
      return items
    }
    const names = Object.keys(object)
    const values = Object.values(object)
    const length = Array.isArray(object) ? object.length : undefined
    if (length === names.length) this.restorers.push(() => restoreList(object as unknown[], values))
    else this.restorers.push(() => restoreFields(object as Fields, names, values, length))
    return values
  }
}

/** Writes only the changed items, because an unchanged array may be frozen. */
function restoreList(list: unknown[], items: readonly unknown[]): void {
  if (list.length > items.length) list.length = items.length
  for (let place = 0; place < items.length; place++)
    if (place === list.length || !Object.is(list[place], items[place])) list[place] = items[place]
}

/** Restores the fields and their order. `length` is given for sparse arrays. */
function restoreFields(
  object: Fields,
  names: readonly string[],
  values: readonly unknown[],
  length: number | undefined,
): void {
  const present = Object.keys(object)
  let same = 0
  while (same < names.length && present[same] === names[same]) same++
  for (let place = present.length - 1; place >= same; place--) delete object[present[place]!]
  for (let place = 0; place < names.length; place++)
    if (place >= same || !Object.is(object[names[place]!], values[place])) object[names[place]!] = values[place]
  if (length !== undefined) object['length'] = length
}
