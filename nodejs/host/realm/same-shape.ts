import v8 from 'node:v8'

type Comparison = (one: object, other: object) => boolean

let compare = compile()

/**
 * Whether two objects are known to have the same hidden class, in which V8 keeps an object's prototype, whether it can be
 * extended, and the names and attributes of its properties. False if the engine cannot tell.
 */
export function haveSameShape(one: object, other: object): boolean {
  try {
    return compare(one, other)
  } catch {
    // V8 discards the bytecode of an idle function, and cannot parse this one again while the flag is off.
    compare = compile()
    return false
  }
}

function compile(): Comparison {
  v8.setFlagsFromString('--allow-natives-syntax')
  try {
    const compiled = new Function('one', 'other', 'return %HaveSameMap(one, other)') as Comparison
    compiled({}, {})
    return compiled
  } catch {
    return () => false
  } finally {
    v8.setFlagsFromString('--no-allow-natives-syntax')
  }
}
