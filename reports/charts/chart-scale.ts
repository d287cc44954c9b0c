import type { ChartAxis } from './chart.ts'

/** Maps values to drawing coordinates, and lists the tick values. */
export interface ChartScale {
  readonly at: (value: number) => number
  readonly marks: readonly number[]
}

const STEPS = [1, 2, 5, 10]
const MAX_MARKS = 7

/**
 * A scale onto the coordinates `from` to `to`. A logarithmic one starts at the smallest value, and a linear one at
 * zero.
 */
export function scaleOf({ scale }: ChartAxis, values: readonly number[], from: number, to: number): ChartScale {
  const max = Math.max(...values)
  if (scale === 'linear') {
    const step = stepFor(max)
    const top = Math.ceil(max / step) * step
    const marks = Array.from({ length: Math.round(top / step) + 1 }, (_, place) =>
      Number((place * step).toPrecision(6)),
    )
    return { at: (value) => from + ((to - from) * value) / top, marks }
  }
  const min = Math.min(...values)
  const width = Math.log(max / min) || 1
  return { at: (value) => from + ((to - from) * Math.log(value / min)) / width, marks: decades(min, max) }
}

/** The smallest step of 1, 2, 5, 10, … that gives few enough ticks. */
function stepFor(max: number): number {
  const size = 10 ** Math.floor(Math.log10(max / MAX_MARKS))
  return size * STEPS.find((step) => max / (size * step) <= MAX_MARKS)!
}

/** The powers of ten in the range, plus its ends if there are fewer than three. */
function decades(min: number, max: number): readonly number[] {
  const marks: number[] = []
  for (let mark = 10 ** Math.ceil(Math.log10(min)); mark <= max; mark *= 10) marks.push(mark)
  return marks.length >= 3 ? marks : [...new Set([min, ...marks, max])]
}
