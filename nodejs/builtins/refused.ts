import { refusal } from '../host/errors.ts'

/**
 * Builds a program's version of a built-in module from the simulated members in `own`, Node's constants and the
 * functions named in `shared`. Every other function throws an explanatory error, so that the host is never reached by
 * accident.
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

/** Caches the members that are the same for all programs, by module name. */
const known = new Map<string, object>()

function withoutEffect(name: string, real: object, shared: readonly string[], instead: string): object {
  const module: Record<string, unknown> = {}
  for (const [key, descriptor] of Object.entries(Object.getOwnPropertyDescriptors(real))) {
    // Skip getters, which may print a warning or access the host. One with the name of a class loads that class.
    const value = 'value' in descriptor ? (descriptor.value as unknown) : undefined
    const isFunction = typeof value === 'function' || (descriptor.get !== undefined && /^[A-Z][a-z]/.test(key))
    const isShared = !isFunction || shared.includes(key)
    module[key] = isShared ? value : refused(`${name}.${key}`, instead)
  }
  return module
}

export function refused(what: string, instead: string): () => never {
  return function refuse(): never {
    throw refusal(what, instead)
  }
}

/** Modules that would escape the simulation, with advice for the error message. */
export const REFUSED: Readonly<Record<string, string>> = {
  inspector: 'Use petrel replay to look into a run.',
  repl: 'A simulated program has no terminal.',
  wasi: 'Use a package written in JavaScript.',
}

/** The exports of modules that Petrel never loads, because loading them changes the whole process. */
export const UNTOUCHED: Readonly<Record<string, readonly string[]>> = {
  repl: ['REPLServer', 'Recoverable', 'start', 'writer'],
}
