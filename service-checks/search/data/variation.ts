/**
 * Two amounts for each source. The second gives a second opinion when the first has also changed the order of steps.
 * - `random`: the bits to flip in each random number. The first moves a number by half its range, so that a coin always
 *   lands on its other side, and it changes each hexadecimal digit.
 * - `ids`: the offset of all id counters. It is prime, so that remainders change too.
 * - `clock`: the shift of all wall clocks in milliseconds. It changes every field of a time of day.
 * - `elapsed`: the factor by which the network is slower after `setup`.
 */
export const AMOUNTS = {
  random: [0x81818181 | 0, 0x47474747],
  ids: [1237, 2711],
  clock: [3_667_001, 3_793_003],
  elapsed: [3, 7],
} as const

/** For a system whose seeded data expires under the longer shifts. */
export const SHORT_CLOCK_SHIFTS_MS = [1001, 2003] as const
