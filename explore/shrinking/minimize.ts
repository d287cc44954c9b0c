/**
 * Finds a minimal sublist for which `holds` is true, by delta debugging (Zeller and Hildebrandt, 2002) with complements
 * only. `holds` must be true for the full list. Items keep their order.
 *
 * @param minChunk the size of the smallest chunk to try removing
 */
export function minimize<T>(items: readonly T[], holds: (items: readonly T[]) => boolean, minChunk = 1): readonly T[] {
  let kept = items
  let chunk = kept.length
  while (chunk >= minChunk) {
    let removed = false
    for (let from = 0; from < kept.length;) {
      const fewer = [...kept.slice(0, from), ...kept.slice(from + chunk)]
      if (holds(fewer)) {
        kept = fewer
        removed = true
      } else from += chunk
    }
    if (chunk === 1 && !removed) break
    chunk = chunk === 1 ? 1 : chunk >> 1
  }
  return kept
}
