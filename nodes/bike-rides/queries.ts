import { amountText, dayBefore } from '../tables/cells.ts'
import { distanceMm, type Place } from './distance.ts'
import type { Station, Trip, Weather } from './rows.ts'
import { PLAIN_LETTERS } from '../full-text/letters.ts'

/** Parameters of the bike ride queries. */
export interface BikeRidesOptions {
  /** A day with more rain than this is rainy. */
  readonly rainThousandths: number
  /** The years to compare when finding stations whose number of trips at least doubled. */
  readonly years: readonly [first: number, second: number]
  /** The cities in which to find stations whose riders exceed the average distance limit. */
  readonly cities: readonly string[]
  readonly farMm: number
}

export const PUBLISHED: BikeRidesOptions = {
  rainThousandths: 30_000,
  years: [2016, 2017],
  cities: ['montreal'],
  farMm: 6_000_000,
}

/** Matches city names regardless of case, accents and punctuation. */
export function cityMatcher(cities: readonly string[]): (city: string) => boolean {
  const wanted = new Set(cities.map(foldCity))
  return (city) => wanted.has(foldCity(city))
}

function foldCity(city: string): string {
  return /^[a-z]*$/.test(city)
    ? city
    : [...city.replaceAll(/[\u0300-\u036f]|[\s_.'-]/g, '')]
        .map((letter) => PLAIN_LETTERS.get(letter) ?? letter)
        .join('')
}

interface Named {
  readonly city: string
  /** A date or a station. */
  readonly name: string
}

/** A mean kept as an integer sum and count, so that row order does not matter. A count of 0 means no match. */
export interface Mean extends Named {
  readonly sum: number
  readonly count: number
}

/** How many trips began at a station in the first and in the second year. */
export interface Departures extends Named {
  readonly first: number
  readonly second: number
}

/** A trip with the coordinates of its start station, if known. */
export interface Ride extends Pick<Trip, 'city' | 'year' | 'end'> {
  readonly from: Place | null
}

/** A slash is a safe separator, because city names are directory names. */
export const byName = ({ city, name }: Named): string => `${city}/${name}`
export const dayOf = ({ city, date }: Pick<Trip, 'city' | 'date'>): string => `${date} ${city}`
export const weatherDayOf = ({ city, date, isSameDay }: Weather): string =>
  dayOf({ city, date: isSameDay ? date : dayBefore(date) })

const stationKey = ({ city, year }: Pick<Trip, 'city' | 'year'>, code: number): string => `${code} ${year} ${city}`
export const stationOf = (station: Station): string => stationKey(station, station.code)
export const startOf = (trip: Trip): string => stationKey(trip, trip.start)
export const endOf = (ride: Omit<Ride, 'from'>): string => stationKey(ride, ride.end)

/** Picks between duplicate entries for a station by sort order, so the result does not depend on arrival order. */
export function preferred(one: Station, other: Station): Station {
  const [text, otherText] = [one, other].map(({ name, latitude, longitude }) => [name, latitude, longitude].join())
  return text! <= otherText! ? one : other
}

export function durationIn({ date, durationThousandths }: Trip, rain: Weather | undefined): Mean {
  return { city: '', name: date, sum: durationThousandths, count: rain === undefined ? 0 : 1 }
}

export function departureFrom(
  { city, year }: Trip,
  station: Station | undefined,
  [first, second]: BikeRidesOptions['years'],
): Departures {
  const count = (of: number): number => (station !== undefined && year === of ? 1 : 0)
  return { city, name: station?.name ?? '', first: count(first), second: count(second) }
}

export function rideFrom({ city, year, end }: Trip, station: Station | undefined): Ride {
  return { city, year, end, from: placeOf(station) }
}

export function distanceTo({ city, from }: Ride, station: Station | undefined): Mean {
  const to = placeOf(station)
  const name = station?.name ?? ''
  return from === null || to === null
    ? { city, name, sum: 0, count: 0 }
    : { city, name, sum: distanceMm(from, to), count: 1 }
}

function placeOf(station: Station | undefined): Place | null {
  const { latitude = null, longitude = null } = station ?? {}
  return latitude === null || longitude === null ? null : { latitude, longitude }
}

export function meansAdded(one: Mean, other: Mean): Mean {
  const sum = one.sum + other.sum
  if (!Number.isSafeInteger(sum)) throw new RangeError(`The sum of ${one.name} is too large to be exact.`)
  return { ...one, sum, count: one.count + other.count }
}

export function departuresAdded(one: Departures, other: Departures): Departures {
  return { ...one, first: one.first + other.first, second: one.second + other.second }
}

export const isFound = ({ count }: Mean): boolean => count > 0
export const hasDoubled = ({ first, second }: Departures): boolean => first > 0 && second >= 2 * first
export const isFar = ({ sum, count }: Mean, farMm: number): boolean => sum > farMm * count

/** The columns of each result file. */
export const ANSWER_COLUMNS = {
  rain_duration: ['date', 'duration_sec'],
  doubled_stations: ['city', 'station', 'year_2016', 'year_2017'],
  far_stations: ['station', 'distance_km'],
} as const

type Lines = readonly (readonly string[])[]

export const durationLines = (means: readonly Mean[]): Lines => meanLines(means, 1)
/** Formats distances in kilometres with three decimals. */
export const distanceLines = (means: readonly Mean[]): Lines => meanLines(means, 1_000)

function meanLines(means: readonly Mean[], unit: number): Lines {
  return inOrder(means).map(({ name, sum, count }) => [name, amountText(Math.round(sum / count / unit))])
}

export function departureLines(departures: readonly Departures[]): Lines {
  return inOrder(departures).map(({ city, name, first, second }) => [city, name, String(first), String(second)])
}

function inOrder<Row extends Named>(rows: readonly Row[]): readonly Row[] {
  return [...rows].sort((one, other) => (byName(one) < byName(other) ? -1 : 1))
}
