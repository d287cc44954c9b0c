import { Readable } from 'node:stream'
import { isMap, isPromise, isProxy, isSet } from 'node:util/types'
import { running } from '../current.ts'
import { type AnyFunction, intercept } from '../intercept.ts'

/**
 * The classes whose instances are given the program's prototypes. Node's library creates values in Petrel's realm,
 * which a program would otherwise not recognize as plain objects or as equal to its own.
 */
const CLASSES = new Map<unknown, string>(
  [
    Object,
    Array,
    Map,
    Set,
    Date,
    RegExp,
    Error,
    TypeError,
    RangeError,
    SyntaxError,
    AggregateError,
    Number,
    String,
    Boolean,
  ].map(({ name, prototype }) => [prototype, name]),
)

/** Gives newly created data the prototypes of the running program, in place. Never pass anything that is shared. */
export function adopt<Value>(value: Value): Value {
  if (running?.prototypeOf !== undefined) walk([value], move)
  return value
}

/** Runs a comparison during which everything in `values` has the program's prototypes. */
export function withAdopted<Result>(values: readonly unknown[], compare: () => Result): Result {
  const seen = new Set<object>()
  const moved = new Map<object, object>()
  walk([...values], (object) => {
    if (seen.has(object)) return false
    seen.add(object)
    const prototype = Object.getPrototypeOf(object) as object
    if (move(object)) moved.set(object, prototype)
    return true
  })
  try {
    return compare()
  } finally {
    for (const [object, prototype] of moved) Reflect.setPrototypeOf(object, prototype)
  }
}

/** Adopts what these functions return, resolve to, or pass to their callback. */
export function adoptResults<Owner extends object>(owner: Owner, names: readonly string[]): Owner {
  for (const name of names)
    intercept(owner, name, (real, self, items) => {
      if (running?.prototypeOf === undefined) return Reflect.apply(real, self, items)
      const done = items.at(-1)
      if (typeof done === 'function')
        items[items.length - 1] = (...results: unknown[]) => (done as AnyFunction)(...results.map(adopt))
      const result = Reflect.apply(real, self, items)
      return isPromise(result) ? result.then(adopt) : adopt(result)
    })
  return owner
}

export function adoptResultsOfSharedClasses(): void {
  for (const { prototype } of [Request, Response]) adoptResults(prototype, ['json'])
  adoptResults(URLSearchParams.prototype, ['getAll'])
  intercept(Readable.prototype, 'toArray', (real, self, items) => {
    const result = Reflect.apply(real, self, items) as Promise<object>
    // Adopt only the array, because its items may be shared.
    return running === undefined ? result : result.then((array) => (move(array), array))
  })
}

function move(object: object): boolean {
  const name = CLASSES.get(Object.getPrototypeOf(object))
  const prototype = name === undefined ? undefined : running?.prototypeOf?.(name)
  return prototype !== undefined && Reflect.setPrototypeOf(object, prototype)
}

/** Descends into the objects for which `visit` returns true, without running getters or proxy traps. */
function walk(pending: unknown[], visit: (object: object) => boolean): void {
  while (pending.length > 0) {
    const value = pending.pop()
    if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value) || isProxy(value) || !visit(value))
      continue
    if (isMap(value)) Map.prototype.forEach.call(value, (item, key) => pending.push(item, key))
    else if (isSet(value)) Set.prototype.forEach.call(value, (item) => pending.push(item))
    for (const key of Reflect.ownKeys(value))
      if (key !== 'stack') pending.push(Object.getOwnPropertyDescriptor(value, key)!.value)
  }
}
