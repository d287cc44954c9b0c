import { refusal } from '../host/errors.ts'

/**
 * A module as a program sees it: what is simulated, constants and classes of Node's own, and in place of every other
 * function one that refuses in a sentence. So nothing of this computer is reached by accident.
 */
export function simulated(
  name: string,
  real: object,
  own: object,
  shared: readonly string[] = [],
  instead = 'Petrel does not simulate it yet.',
): object {
  let others = known.get(name)
  if (others === undefined) known.set(name, (others = withoutEffect(name, real, shared, instead)))
  // Without a prototype V8 starts with a hash table, which is much faster to fill than a chain of hidden classes.
  const module = Object.assign(Object.create(null) as Record<PropertyKey, unknown>, others)
  for (const key of Reflect.ownKeys(own)) {
    const property = Object.getOwnPropertyDescriptor(own, key)!
    if (property.writable && property.enumerable && property.configurable) module[key] = property.value
    else Object.defineProperty(module, key, property)
  }
  return Object.setPrototypeOf(module, Object.prototype) as object
}

/** What is the same for all programs, by module. */
const known = new Map<string, object>()

function withoutEffect(name: string, real: object, shared: readonly string[], instead: string): object {
  const module: Record<string, unknown> = {}
  for (const [key, descriptor] of Object.entries(Object.getOwnPropertyDescriptors(real))) {
    // A getter may warn, or reach for something real.
    const value = 'value' in descriptor ? (descriptor.value as unknown) : undefined
    const isShared = typeof value !== 'function' || shared.includes(key)
    module[key] = isShared ? value : refused(`${name}.${key}`, instead)
  }
  return module
}

export function refused(what: string, instead: string): () => never {
  return function refuse(): never {
    throw refusal(what, instead)
  }
}

/** Modules that would leave the simulated world, and what to do instead. */
export const REFUSED: Readonly<Record<string, string>> = {
  inspector: 'Use petrel replay to look into a run.',
  repl: 'A simulated program has no terminal.',
  wasi: 'Use a package written in JavaScript.',
}

/** What modules consist of that change the whole process as they are loaded: we never do. */
export const UNTOUCHED: Readonly<Record<string, readonly string[]>> = {
  repl: ['REPLServer', 'Recoverable', 'start', 'writer'],
}
