/**
 * Stably sorts the indexes below `count` by key. Keys must be non-negative integers whose product with `count` is a
 * safe integer. Sorting packed numbers is several times faster than using a comparator.
 */
export function numbersBy(count: number, key: (number: number) => number): Int32Array {
  const packed = new Float64Array(count)
  for (let number = 0; number < count; number++) packed[number] = key(number) * count + number
  packed.sort()
  const numbers = new Int32Array(count)
  for (let place = 0; place < count; place++) numbers[place] = packed[place]! % count
  return numbers
}

/** A sorted copy, with the same requirements on keys as `numbersBy`. */
export function sortedBy<Item>(items: readonly Item[], key: (item: Item) => number): Item[] {
  const numbers = numbersBy(items.length, (number) => key(items[number]!))
  const sorted: Item[] = []
  for (let place = 0; place < numbers.length; place++) sorted.push(items[numbers[place]!]!)
  return sorted
}
