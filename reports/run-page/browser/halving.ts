/** Binary search for the last index whose value is at most `value`. Returns 0 if there is none. */
export function lastUpTo(length: number, valueAt: (index: number) => number, value: number): number {
  let [low, high] = [0, length - 1]
  while (low < high) {
    const middle = (low + high + 1) >> 1
    if (valueAt(middle) <= value) low = middle
    else high = middle - 1
  }
  return Math.max(0, low)
}

/** The largest number below `number` in a sorted list. */
export function before(ascending: readonly number[], number: number): number | undefined {
  const found = ascending[lastUpTo(ascending.length, (index) => ascending[index]!, number - 1)]
  return found === undefined || found >= number ? undefined : found
}
