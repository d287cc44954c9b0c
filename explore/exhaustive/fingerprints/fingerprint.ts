import { finish as finishUnsigned, mix } from '../../../sim/random/mix.ts'

/** A 64-bit hash of a state, a message or a part of one. */
export interface Fingerprint {
  readonly a: number
  readonly b: number
}

/** Options for normalizing data while it is hashed. */
export interface HashOptions {
  /** Replaces strings that are exactly a node's name. */
  readonly names?: ReadonlyMap<string, string> | undefined
  /** Ignores the insertion order of Maps and Sets. */
  readonly unordered: boolean
  /** An array that holds only these names is hashed as a set, since the order of a server list is not significant. */
  readonly nodes?: ReadonlySet<string> | undefined
}

const float = new Float64Array(1)
const words = new Uint32Array(float.buffer)

/** The mixing step for the second word. Its constants differ from `mix`, so the two words collide independently. */
export function mixOther(hash: number, value: number): number {
  let h = Math.imul(hash ^ Math.imul(value, 0x2c1b3c6d), 0x85ebca77)
  h = (h << 17) | (h >>> 15)
  return (Math.imul(h, 9) + 0x297a2d39) | 0
}

/** Words are signed, because V8 boxes integers of 2^31 and above. */
function finish(hash: number): number {
  return finishUnsigned(hash) | 0
}

/** Spreads the second word over all of its bits. */
export function finishOther(hash: number): number {
  let h = hash ^ (hash >>> 15)
  h = Math.imul(h, 0x2c1b3c6d)
  h ^= h >>> 12
  h = Math.imul(h, 0x297a2d39)
  return h ^ (h >>> 15)
}

/** The maximum number of cached string fingerprints. */
const MAX_CACHED_STRINGS = 10_000

function textFingerprint(text: string): Fingerprint {
  let [a, b] = [text.length, text.length]
  for (let index = 0; index < text.length; index++) {
    a = mix(a, text.charCodeAt(index))
    b = mixOther(b, text.charCodeAt(index))
  }
  return { a: finish(a), b: finishOther(b) }
}

/**
 * Hashes plain data to 64 bits. The order of object fields is ignored, but array order matters. By default so does the
 * order of a Map or Set, because a machine can observe it.
 */
export class Hasher {
  private a = 0
  private b = 0
  private readonly reading: HashOptions
  private readonly texts = new Map<string, Fingerprint>()

  constructor(reading: HashOptions) {
    this.reading = reading
  }

  of(...values: readonly unknown[]): Fingerprint {
    this.a = 1
    this.b = 2
    for (const value of values) this.fold(value)
    return { a: finish(this.a), b: finishOther(this.b) }
  }

  /** Hashes a list without looking into its objects, functions and symbols, which `idOf` numbers instead. */
  shallow(items: readonly unknown[], seed: number, idOf: (item: unknown) => number): Fingerprint {
    this.a = seed
    this.b = seed
    this.add(items.length)
    for (const item of items) {
      const hasIdentity =
        (typeof item === 'object' && item !== null) || typeof item === 'function' || typeof item === 'symbol'
      if (hasIdentity) {
        this.add(15)
        this.add(idOf(item))
      } else this.fold(item)
    }
    return { a: finish(this.a), b: finishOther(this.b) }
  }

  private add(value: number): void {
    this.a = mix(this.a, value)
    this.b = mixOther(this.b, value)
  }

  private fold(value: unknown): void {
    switch (typeof value) {
      case 'string':
        this.text(value)
        break
      case 'number':
        this.number(value)
        break
      case 'boolean':
        this.add(value ? 3 : 4)
        break
      case 'bigint':
        this.add(5)
        this.text(value.toString(16))
        break
      case 'object':
        if (value === null) this.add(6)
        else this.object(value)
        break
      default:
        this.add(7)
    }
  }

  /** Cached, because the same field and node names recur constantly. */
  private text(text: string): void {
    let known = this.texts.get(text)
    if (known === undefined) {
      known = textFingerprint(this.reading.names?.get(text) ?? text)
      if (this.texts.size < MAX_CACHED_STRINGS) this.texts.set(text, known)
    }
    this.a = mix(this.a, known.a)
    this.b = mixOther(this.b, known.b)
  }

  private number(value: number): void {
    if ((value | 0) === value && !Object.is(value, -0)) {
      this.add(2)
      this.add(value)
      return
    }
    float[0] = Number.isNaN(value) ? NaN : value
    this.add(8)
    this.add(words[0]!)
    this.add(words[1]!)
  }

  private object(value: object): void {
    if (Array.isArray(value)) {
      if (this.isSetOfNodes(value)) {
        this.sum(14, value.length, value, (item) => this.fold(item))
        return
      }
      this.add(9)
      this.add(value.length)
      for (const item of value) this.fold(item)
    } else if (value instanceof Map) this.collection(10, value.size, value, ([key, item]) => this.pair(key, item))
    else if (value instanceof Set) this.collection(11, value.size, value, (item) => this.fold(item))
    else if (ArrayBuffer.isView(value)) this.bytes(value as unknown as ArrayLike<number> & ArrayBufferView)
    else this.record(value as Record<string, unknown>)
  }

  private isSetOfNodes(list: readonly unknown[]): boolean {
    const { nodes } = this.reading
    return nodes !== undefined && list.length > 1 && list.every((item) => typeof item === 'string' && nodes.has(item))
  }

  /** `sum` specialized to avoid a closure per object, because states consist mostly of objects. */
  private record(value: Record<string, unknown>): void {
    const { a, b } = this
    const fields = Object.keys(value)
    let [sumA, sumB] = [0, 0]
    for (const field of fields) {
      this.a = 13
      this.b = 13
      this.text(field)
      this.fold(value[field])
      sumA = (sumA + finish(this.a)) | 0
      sumB = (sumB + finishOther(this.b)) | 0
    }
    this.a = mix(mix(a, fields.length ^ 0x0d000000), sumA)
    this.b = mixOther(mixOther(b, fields.length ^ 0x0d000000), sumB)
  }

  private bytes(value: ArrayLike<number> & ArrayBufferView): void {
    this.add(12)
    this.add(value.length)
    this.add(value.byteLength)
    for (let index = 0; index < value.length; index++) this.number(value[index]!)
  }

  private pair(key: unknown, value: unknown): void {
    this.fold(key)
    this.fold(value)
  }

  private collection<Item>(tag: number, size: number, items: Iterable<Item>, fold: (item: Item) => void): void {
    if (this.reading.unordered) {
      this.sum(tag, size, items, fold)
      return
    }
    this.add(tag)
    this.add(size)
    for (const item of items) fold(item)
  }

  /** Hashes items independently of their order, by adding their hashes. */
  private sum<Item>(tag: number, size: number, items: Iterable<Item>, fold: (item: Item) => void): void {
    const { a, b } = this
    let [sumA, sumB] = [0, 0]
    for (const item of items) {
      this.a = tag
      this.b = tag
      fold(item)
      sumA = (sumA + finish(this.a)) | 0
      sumB = (sumB + finishOther(this.b)) | 0
    }
    this.a = mix(mix(mix(a, tag), size), sumA)
    this.b = mixOther(mixOther(mixOther(b, tag), size), sumB)
  }
}

/** An order-independent hash of a multiset of fingerprints. */
export class FingerprintSum {
  private a = 0
  private b = 0

  /** Pass `place` if the item's position matters. */
  add({ a, b }: Fingerprint, place = 0): void {
    this.a = (this.a + finish(mix(a, place))) | 0
    this.b = (this.b + finishOther(mixOther(b, place))) | 0
  }

  get value(): Fingerprint {
    return { a: finish(this.a), b: finishOther(this.b) }
  }
}

/** One fingerprint out of several, in this order. */
export function join(parts: readonly Fingerprint[]): Fingerprint {
  let [a, b] = [0, 0]
  for (const part of parts) {
    a = mix(a, part.a)
    b = mixOther(b, part.b)
  }
  return { a: finish(a), b: finishOther(b) }
}
