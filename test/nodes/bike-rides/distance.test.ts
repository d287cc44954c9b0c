import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { distanceMm, type Place } from '../../../nodes/bike-rides/distance.ts'

const at = (latitude: number, longitude: number): Place => ({ latitude, longitude })

test('computes distances on a sphere with a radius of 6,371 km', () => {
  const quarterMm = (6_371_000_000 * Math.PI) / 2
  expect(distanceMm(at(45.5, -73.6), at(45.5, -73.6))).toBe(0)
  expect(distanceMm(at(0, 0), at(0, 90))).toBe(Math.round(quarterMm))
  expect(distanceMm(at(-90, 0), at(90, 0))).toBe(Math.round(2 * quarterMm))
  // One degree of latitude has the same length everywhere.
  expect(distanceMm(at(45, -73.6), at(46, -73.6))).toBe(Math.round(quarterMm / 90))
})

test('agrees with the built-in Math functions to the millimetre within a city', async () => {
  const radians = (degrees: number): number => (degrees * Math.PI) / 180
  const expected = (one: Place, other: Place): number => {
    const half = (first: number, second: number): number => Math.sin(radians(second - first) / 2) ** 2
    const parallels = Math.cos(radians(one.latitude)) * Math.cos(radians(other.latitude))
    const share = half(one.latitude, other.latitude) + parallels * half(one.longitude, other.longitude)
    return 2 * 6_371_000_000 * Math.asin(Math.sqrt(share))
  }
  const place = fc.record({
    latitude: fc.double({ min: 45.3, max: 45.8, noNaN: true }),
    longitude: fc.double({ min: -74, max: -73, noNaN: true }),
  })
  await fc.assert(
    fc.property(place, place, (one, other) => {
      expect(Math.abs(distanceMm(one, other) - expected(one, other))).toBeLessThan(0.51)
      expect(distanceMm(other, one)).toBe(distanceMm(one, other))
    }),
    { seed: 1, numRuns: 1_000 },
  )
})
