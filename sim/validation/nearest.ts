/** The closest candidate, for "did you mean" hints. Undefined if none is within `maxEdits`. */
export function nearest(
  word: string,
  candidates: readonly string[],
  maxEdits = Math.max(2, Math.floor(word.length / 3)),
): string | undefined {
  const typed = asciiLowerCase(word)
  let best: string | undefined
  let minDistance = maxEdits + 1
  for (const candidate of candidates) {
    const known = asciiLowerCase(candidate)
    const begun = known.startsWith(typed) && typed !== '' && known !== typed
    const distance = begun ? 1 : editDistance(typed, known)
    if (distance < minDistance) {
      minDistance = distance
      best = candidate
    }
  }
  return best
}

/** Changes only ASCII letters, because other case mappings depend on the platform's Unicode tables. */
function asciiLowerCase(word: string): string {
  return word.replace(/[A-Z]/g, (letter) => String.fromCharCode(letter.charCodeAt(0) + 32))
}

/** The edit distance, counting insertions, deletions, substitutions and adjacent transpositions (Damerau, 1964). */
function editDistance(from: string, to: string): number {
  let beforeLast: number[] = []
  let last = Array.from({ length: to.length + 1 }, (_, column) => column)
  for (let row = 1; row <= from.length; row++) {
    const current = [row]
    for (let column = 1; column <= to.length; column++) {
      const same = from[row - 1] === to[column - 1]
      let distance = Math.min(current[column - 1]! + 1, last[column]! + 1, last[column - 1]! + (same ? 0 : 1))
      const swapped = row > 1 && column > 1 && from[row - 1] === to[column - 2] && from[row - 2] === to[column - 1]
      if (swapped) distance = Math.min(distance, beforeLast[column - 2]! + 1)
      current.push(distance)
    }
    beforeLast = last
    last = current
  }
  return last[to.length]!
}
