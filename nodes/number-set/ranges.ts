/** Consecutive whole numbers. */
export type Range = readonly [first: number, last: number]

export function rangesOf(numbers: Iterable<number>): readonly Range[] {
  const ranges: [first: number, last: number][] = []
  for (const number of [...numbers].sort((one, other) => one - other)) {
    const latest = ranges.at(-1)
    if (latest?.[1] === number - 1) latest[1] = number
    else ranges.push([number, number])
  }
  return ranges
}

export function numbersIn(ranges: readonly Range[]): readonly number[] {
  return ranges.flatMap(([first, last]) => Array.from({ length: last - first + 1 }, (_, index) => first + index))
}
