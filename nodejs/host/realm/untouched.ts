import { haveSameShape } from './same-shape.ts'

interface Snapshot {
  readonly object: object
  readonly prototype: object | null
  readonly isExtensible: boolean
  readonly keys: readonly PropertyKey[]
  readonly descriptors: readonly PropertyDescriptor[]
  /**
   * The keys of the writable or configurable properties. This and the following arrays are parallel, for fast scanning.
   */
  readonly names: readonly PropertyKey[]
  /** Values, or getters. */
  readonly values: readonly unknown[]
  readonly setters: readonly unknown[]
  readonly attributes: readonly number[]
  /** An unmodified function with the same hidden class, if any. It allows a fast check for most built-ins. */
  readonly pattern: object | undefined
}

/** Remembers what objects hold, so that a program's changes can be undone. */
export class Untouched {
  private readonly known: Snapshot[] = []

  add(object: object, pattern?: object): void {
    const properties = propertiesOf(object)
    const changeable = properties.filter(([, { configurable, writable }]) => configurable === true || writable === true)
    this.known.push({
      object,
      prototype: Object.getPrototypeOf(object) as object | null,
      isExtensible: Object.isExtensible(object),
      keys: properties.map(([name]) => name),
      descriptors: properties.map(([, descriptor]) => descriptor),
      names: changeable.map(([name]) => name),
      values: changeable.map(([, { value, get }]) => get ?? (value as unknown)),
      setters: changeable.map(([, { set }]) => set),
      attributes: changeable.map(([, descriptor]) => attributesOf(descriptor)),
      pattern: pattern !== undefined && isPlain(object, pattern) ? pattern : undefined,
    })
  }

  /** Undoes all changes. Returns false if one is permanent, such as a frozen object or a new order of keys. */
  restore(): boolean {
    return this.known.every((known) => isUnchanged(known) || undoChanges(known))
  }
}

/** Returns the objects reachable from `roots` that are not yet in `found`, and adds them to it. */
export function reachableFrom(roots: readonly unknown[], found: Set<unknown>): readonly object[] {
  const objects: object[] = []
  const next = [...roots]
  while (next.length > 0) {
    const value = next.pop()
    if ((typeof value !== 'object' && typeof value !== 'function') || value === null || found.has(value)) continue
    found.add(value)
    objects.push(value)
    next.push(Object.getPrototypeOf(value))
    for (const [, { value: held, get, set }] of propertiesOf(value)) next.push(held, get, set)
  }
  return objects
}

function propertiesOf(object: object): readonly (readonly [PropertyKey, PropertyDescriptor])[] {
  return Reflect.ownKeys(object).map((name) => [name, Object.getOwnPropertyDescriptor(object, name)!])
}

/**
 * Whether the object is as unmodified as `pattern`. Keys are checked too, as a hidden class does not cover elements.
 */
function isPlain(object: object, pattern: object): boolean {
  return haveSameShape(object, pattern) && Object.keys(object).length === 0
}

function isUnchanged(known: Snapshot): boolean {
  const { object, prototype, isExtensible, keys, pattern } = known
  if (pattern !== undefined && isPlain(object, pattern)) return true
  if (Object.getPrototypeOf(object) !== prototype || Object.isExtensible(object) !== isExtensible) return false
  const keysNow = Reflect.ownKeys(object)
  if (keysNow.length !== keys.length || keysNow.some((key, index) => key !== keys[index])) return false
  const { names, values, setters, attributes } = known
  for (let index = 0; index < names.length; index++) {
    const now = Object.getOwnPropertyDescriptor(object, names[index]!)
    const isSame =
      now !== undefined &&
      Object.is(now.get ?? now.value, values[index]) &&
      now.set === setters[index] &&
      attributesOf(now) === attributes[index]
    if (!isSame) return false
  }
  return true
}

function undoChanges(known: Snapshot): boolean {
  const { object, keys, descriptors } = known
  for (const key of Reflect.ownKeys(object)) if (!keys.includes(key)) Reflect.deleteProperty(object, key)
  for (const [index, key] of keys.entries()) Reflect.defineProperty(object, key, descriptors[index]!)
  return isUnchanged(known)
}

function attributesOf({ get, set, writable, enumerable, configurable }: PropertyDescriptor): number {
  const isAccessor = get !== undefined || set !== undefined
  return (
    (isAccessor ? 8 : 0) + (writable === true ? 4 : 0) + (enumerable === true ? 2 : 0) + (configurable === true ? 1 : 0)
  )
}
