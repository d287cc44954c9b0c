import type { KeptSiblings } from '../state/kept-value.ts'

/** Version comparisons for the properties. They share no code with the nodes, so that a bug there cannot hide itself. */

type Version = KeptSiblings['versions'][number]

function holds({ versions }: KeptSiblings, { dot }: Version): boolean {
  return versions.some((other) => other.dot.actor === dot.actor && other.dot.count === dot.count)
}

/** Whether the copy has seen the version and no longer holds it. */
export function hasReplaced(copy: KeptSiblings, version: Version): boolean {
  return (copy.clock.get(version.dot.actor) ?? 0) >= version.dot.count && !holds(copy, version)
}

/**
 * Whether `copy` has seen every write and every replacement that `other` has. `cut` has the entries that its node has cut
 * from its clock.
 */
export function includes(copy: KeptSiblings, other: KeptSiblings, cut?: KeptSiblings['clock']): boolean {
  for (const [actor, count] of other.clock) {
    const seenCount = Math.max(copy.clock.get(actor) ?? 0, cut?.get(actor) ?? 0)
    if (seenCount < count) return false
  }
  return !copy.versions.some((version) => hasReplaced(other, version))
}
