/** Compares times that follow the clock, such as "30 days from now", between trials that ran at different times. */

/** The wall clock at the start and the end of a period. */
export type Period = readonly [fromMs: number, toMs: number]

/** A stored time, and the periods in which the program may have read the clock to compute it. */
export interface Instant {
  readonly ms: number
  readonly periods: readonly Period[]
  /** Takes the place of `periods` if the time comes from a store that has another clock. */
  readonly serverPeriod?: Period | undefined
}

export const SECOND_MS = 1000
export const MINUTE_MS = 60 * SECOND_MS
export const HOUR_MS = 60 * MINUTE_MS
export const DAY_MS = 24 * HOUR_MS
/** The units to which programs round the clock. */
const ROUNDINGS_MS = [1, SECOND_MS, ...[1, 5, 10, 15, 30].map((count) => count * MINUTE_MS), HOUR_MS, DAY_MS]
/** The milliseconds in a unit of a Unix time: seconds, milliseconds, microseconds and nanoseconds. */
const UNITS_MS = [1000, 1, 1e-3, 1e-6]
/** Within this distance from now, only one of those units fits a number. */
const MAX_DISTANCE_MS = 30 * 365 * DAY_MS

/** The time that a date or a number would stand for. Only a run with another clock shows whether it does. */
export function timeOf(quantity: string, nowMs: number): number | undefined {
  if (quantity.includes(':')) {
    const [, local, zone = 'Z'] = /^(.{19}[.\d]*)(.+)?$/.exec(quantity.replace(' ', 'T')) ?? []
    const ms = Date.parse(`${local}${/^[+-]\d\d$/.test(zone) ? `${zone}:00` : zone}`)
    return Number.isNaN(ms) ? undefined : ms
  }
  const candidates = UNITS_MS.map((unitMs) => Math.round(Number(quantity) * unitMs))
  return candidates.find((ms) => Math.abs(ms - nowMs) < MAX_DISTANCE_MS)
}

/** Whether both times can be the same distance from the clock, give or take `slackMs`. */
export function isSameInstant(one: Instant, other: Instant, slackMs: number): boolean {
  if (one.ms === other.ms) return true
  const hasServerClock = one.serverPeriod !== undefined || other.serverPeriod !== undefined
  if (hasServerClock && isSameInstant(onServerClock(one), onServerClock(other), slackMs)) return true
  const roundings = ROUNDINGS_MS.filter((unitMs) => one.ms % unitMs === 0 && other.ms % unitMs === 0)
  return roundings.some((unitMs) =>
    distancesOf(one, unitMs).some(([least, most]) =>
      distancesOf(other, unitMs).some(
        ([otherLeast, otherMost]) => least <= otherMost + slackMs && otherLeast <= most + slackMs,
      ),
    ),
  )
}

function onServerClock({ ms, periods, serverPeriod }: Instant): Instant {
  return { ms, periods: serverPeriod === undefined ? periods : [serverPeriod] }
}

/** For each period, the range of distances between the time and the clock, rounded down to `unitMs`. */
function distancesOf({ ms, periods }: Instant, unitMs: number): readonly (readonly [number, number])[] {
  const rounded = (clockMs: number): number => Math.floor(clockMs / unitMs) * unitMs
  return periods.map(([fromMs, toMs]) => [ms - rounded(toMs), ms - rounded(fromMs)])
}

/** Such as `<time +15m>`: the distance from the start of the period, in the largest unit that keeps it exact enough. */
export function instantLabel({ ms, periods, serverPeriod }: Instant): string {
  if (serverPeriod !== undefined && ms >= serverPeriod[0] && ms <= serverPeriod[1]) return '<time>'
  const distanceMs = ms - periods[0]![0]
  const size = Math.abs(distanceMs)
  const [unitMs, unit] =
    size >= 3 * DAY_MS ? [DAY_MS, 'd'] : size >= 3 * MINUTE_MS ? [MINUTE_MS, 'm'] : [SECOND_MS, 's']
  const count = Math.round(distanceMs / unitMs)
  return count === 0 ? '<time>' : `<time ${count > 0 ? '+' : ''}${count}${unit}>`
}
