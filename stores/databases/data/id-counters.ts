/** The arguments of `spreadIds`. */
export interface IdRanges {
  readonly firstId: number
  readonly spacing: number
  readonly ranges: number
}

/** A small counter follows only the last four digits of `firstId`. */
export const SMALL_OFFSETS = 10_000
const SMALL_RANGES = 10
/** Leaves room for the offset and the ranges in a `smallint`, and for nearly 4,000 new ids. */
const SMALL_START_SHARE = 0.4
const SMALL_SPACING_SHARE = 0.02
const MIN_MAX_ID = 2 ** 15 - 1

/** Where the nth counter should continue. Undefined if it has no room far above the ids that it has issued. */
export function spreadId(
  { firstId, spacing, ranges }: IdRanges,
  nth: number,
  lastId: number,
  maxId: number,
): number | undefined {
  const start = firstId + spacing * (nth % ranges)
  if (start + spacing < maxId) return start > lastId ? start : undefined
  const floor = Math.floor(maxId * SMALL_START_SHARE)
  if (maxId < MIN_MAX_ID || 2 * lastId > floor) return undefined
  return floor + Math.floor(maxId * SMALL_SPACING_SHARE) * (nth % SMALL_RANGES) + (firstId % SMALL_OFFSETS)
}
