import { type Fingerprint, Hasher } from '../../explore/exhaustive/fingerprints/fingerprint.ts'

/** The hash of a whole value. The order of fields, and of a Map or Set, is ignored. */
export interface Digest extends Fingerprint {
  readonly value: unknown
  /** The number of items and fields at all levels. */
  readonly itemCount: number
  /** Undefined unless the value is a collection or a record. */
  readonly contents?: Contents
  readonly entries?: readonly Entry[]
}

interface Contents {
  readonly kind: 'array' | 'map' | 'set' | 'record'
  /** Undefined for an array, whose keys are its indexes. */
  readonly keys?: readonly unknown[]
  readonly items: readonly unknown[]
}

/** The hash of an item together with its key. */
interface Entry extends Fingerprint {
  readonly item: Digest
}

/**
 * Hashes the versions of a state, which share their unchanged parts. The hash of a collection is the sum of those of its
 * entries, so only the entries that changed are hashed again.
 */
export class Digester {
  private readonly hasher = new Hasher({ unordered: true })

  of(value: unknown, previous: Digest | undefined): Digest {
    if (previous !== undefined && previous.value === value) return previous
    if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) {
      const { a, b } = this.hasher.of(value)
      return { a, b, value, itemCount: 0 }
    }
    const contents = contentsOf(value)
    const { kind, keys, items } = contents
    const base = previous?.contents?.kind === kind ? previous : undefined
    const { keys: oldKeys, items: oldItems = [] } = base?.contents ?? {}
    const entries = base?.entries?.slice() ?? []
    let { a, b } = base ?? this.hasher.of(kind)
    let itemCount = base?.itemCount ?? 0
    const sum = (entry: Entry, sign: 1 | -1): void => {
      a = (a + sign * entry.a) | 0
      b = (b + sign * entry.b) | 0
      itemCount += sign * (1 + entry.item.itemCount)
    }
    for (const removed of entries.splice(items.length)) sum(removed, -1)
    for (let index = 0; index < items.length; index++) {
      const isKept = index < oldItems.length && items[index] === oldItems[index] && keys?.[index] === oldKeys?.[index]
      if (isKept) continue
      const old = entries[index]
      if (old !== undefined) sum(old, -1)
      const entry = this.entryOf(keys === undefined ? index : keys[index], items[index], old)
      entries[index] = entry
      sum(entry, 1)
    }
    return { a, b, value, itemCount, contents, entries }
  }

  private entryOf(key: unknown, value: unknown, previous: Entry | undefined): Entry {
    const item = this.of(value, previous?.item)
    const { a, b } = this.hasher.of(key, item.a, item.b)
    return { a, b, item }
  }
}

function contentsOf(value: object): Contents {
  if (Array.isArray(value)) return { kind: 'array', items: value }
  if (value instanceof Map) return { kind: 'map', keys: [...value.keys()], items: [...value.values()] }
  if (value instanceof Set) return { kind: 'set', keys: [...value], items: [...value] }
  return { kind: 'record', keys: Object.keys(value), items: Object.values(value) }
}
