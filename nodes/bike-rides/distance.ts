const EARTH_RADIUS_MM = 6_371_000_000
const RADIANS = Math.PI / 180
/** Valid coordinates converge long before this. The bound is for NaN, which never does. */
const MAX_TERMS = 100

/** A geographic position in degrees. */
export interface Place {
  readonly latitude: number
  readonly longitude: number
}

/** The great-circle distance between two positions, by the haversine formula. */
export function distanceMm(one: Place, other: Place): number {
  const parallels = cosine(one.latitude) * cosine(other.latitude)
  const share = haversine(other.latitude - one.latitude) + parallels * haversine(other.longitude - one.longitude)
  return Math.round(2 * EARTH_RADIUS_MM * arcsine(Math.sqrt(Math.min(1, share))))
}

function haversine(degrees: number): number {
  const half = sine((degrees / 2) * RADIANS)
  return half * half
}

function cosine(degrees: number): number {
  return sine((90 - degrees) * RADIANS)
}

/** Uses a Taylor series, because the last bit of `Math.sin` can differ between engines and change the results. */
function sine(angle: number): number {
  return seriesFrom(angle, (n) => (-angle * angle) / (2 * n * (2 * n + 1)))
}

/** Takes a value from 0 to 1. Computes a quarter of the angle, for which the series converges quickly. */
function arcsine(value: number): number {
  const quarter = sineOfHalf(sineOfHalf(value))
  const factor = (n: number): number => ((2 * n - 1) * (2 * n - 1)) / (2 * n * (2 * n + 1))
  return 4 * seriesFrom(quarter, (n) => quarter * quarter * factor(n))
}

function sineOfHalf(sineOfWhole: number): number {
  return sineOfWhole / Math.sqrt(2 * (1 + Math.sqrt(1 - sineOfWhole * sineOfWhole)))
}

/** Sums a series until it converges. Term n is the previous term times `factor(n)`. */
function seriesFrom(first: number, factor: (n: number) => number): number {
  let sum = first
  let term = first
  for (let n = 1; n <= MAX_TERMS; n++) {
    term *= factor(n)
    if (sum + term === sum) return sum
    sum += term
  }
  throw new RangeError('cannot compute a distance: a coordinate is out of range')
}
