import { expect, test } from 'vitest'
import { hasRisen, keepsGrowing, quartersOf } from '../../../../explore/run/growth/trend.ts'

const TOLERANCE = { amount: 64, share: 0 }

/** A size for each time from 0 to 1. */
type Curve = (time: number) => number

function measured(curve: Curve) {
  return quartersOf(Float64Array.from({ length: 128 }, (_, sample) => curve((sample + 0.5) / 128)))
}

const sawTooth = (period: number, time: number): number => (10_000 * (time % period)) / period

test.each<[string, Curve]>([
  ['a line', (time) => 1000 * time],
  ['a slow line on a large base', (time) => 1e6 + 1000 * time],
  ['a square root', (time) => 10_000 * Math.sqrt(time)],
  ['a square', (time) => 10_000 * time ** 2],
  ['a staircase', (time) => 500 * Math.floor(20 * time)],
  ['a saw-tooth on a slope', (time) => 50_000 * time + sawTooth(0.07, time)],
])('%s keeps growing', (_name, curve) => {
  expect(keepsGrowing(measured(curve), TOLERANCE)).toBe(true)
})

test.each<[string, Curve]>([
  ['a constant', () => 1000],
  ['a cache that is full after two thirds', (time) => 10_000 * Math.min(time, 0.66)],
  ['a set of random keys that fills up', (time) => 1e6 * (1 - Math.exp(-4 * time))],
  ['a logarithm', (time) => 10_000 * Math.log(1 + 1000 * time)],
  ['one step', (time) => (time < 0.6 ? 0 : 10_000)],
  ['two steps', (time) => (time < 0.3 ? 0 : time < 0.6 ? 10_000 : 20_000)],
  ['a rise of a few bytes', (time) => 100 * time],
])('%s does not keep growing', (_name, curve) => {
  expect(keepsGrowing(measured(curve), TOLERANCE)).toBe(false)
})

test('no saw-tooth keeps growing if it has dropped in the run', () => {
  const periods = Array.from({ length: 190 }, (_, index) => 0.04 + 0.005 * index)
  const grows = (period: number): boolean =>
    keepsGrowing(
      measured((time) => sawTooth(period, time)),
      TOLERANCE,
    )
  expect(periods.filter(grows)).toEqual([])
})

test('a rise must exceed the share that is tolerated', () => {
  const creep = measured((time) => 100_000 + 1000 * time)
  expect([hasRisen(creep, TOLERANCE), hasRisen(creep, { amount: 64, share: 0.1 })]).toEqual([true, false])
})
