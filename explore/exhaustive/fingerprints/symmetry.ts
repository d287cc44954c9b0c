import type { HashOptions } from './fingerprint.ts'

/** A permutation of node names: node `index` takes the name of node `places[index]`. */
export interface Renaming {
  readonly places: readonly number[]
  readonly reading: HashOptions
}

/** Beyond this the renamings cost more than they save: 5! = 120. */
export const MAX_INTERCHANGEABLE = 5

/**
 * All permutations of the interchangeable nodes, starting with the identity.
 *
 * A state and its renamed image behave alike, provided that machines treat all names equally (no tie-breaking by name)
 * and every choice of a request's target is explored. One state of each equivalence class is therefore enough (Ip and
 * Dill, "Better verification through symmetry", 1996). The smallest fingerprint represents the class.
 */
export function renamingsOf(names: readonly string[], interchangeable: readonly number[]): readonly Renaming[] {
  const unordered = interchangeable.length > 0
  const nodes = unordered ? new Set(names) : undefined
  return permutations(interchangeable).map((image) => {
    const places = names.map((_, index) => {
      const at = interchangeable.indexOf(index)
      return at < 0 ? index : image[at]!
    })
    const isIdentity = places.every((place, index) => place === index)
    const renamed = new Map(interchangeable.map((index) => [names[index]!, names[places[index]!]!]))
    return { places, reading: { unordered, nodes, names: isIdentity ? undefined : renamed } }
  })
}

function permutations(items: readonly number[]): readonly (readonly number[])[] {
  if (items.length === 0) return [[]]
  return items.flatMap((first) =>
    permutations(items.filter((item) => item !== first)).map((rest) => [first, ...rest] as const),
  )
}
