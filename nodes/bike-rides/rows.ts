import { dateIn, decimalOf, textOf, thousandthsOf, wholeNumberOf } from '../tables/cells.ts'
import { type Entity, entityOf, isRefused } from '../tables/entity.ts'

/** The fields that the queries use from the data set "Public Bike Sharing in North America". */

export interface Trip {
  readonly city: string
  /** The start date. */
  readonly date: string
  readonly year: number
  readonly start: number
  readonly end: number
  readonly durationThousandths: number
}

/** A station in one year. Its code changes from year to year. */
export interface Station {
  readonly city: string
  readonly year: number
  readonly code: number
  readonly name: string
  /** In degrees, or null if unknown. */
  readonly latitude: number | null
  readonly longitude: number | null
}

export interface Weather {
  readonly city: string
  /** False if `date` is the day after the weather occurred, as in the public data set. */
  readonly isSameDay: boolean
  readonly date: string
  readonly rainThousandths: number
}

export const trips: Entity<Trip> = entityOf('trips', {
  city: ['city', 'folder', textOf],
  date: ['start_date', 'time', dateIn],
  year: ['yearid', 'number', wholeNumberOf],
  start: ['start_station_code', 'number', wholeNumberOf],
  end: ['end_station_code', 'number', wholeNumberOf],
  durationThousandths: ['duration_sec', 'number', (cell) => measurementOf(cell, Math.round)],
})

const uncheckedStations: Entity<Station> = entityOf('stations', {
  city: ['city', 'folder', textOf],
  year: ['yearid', 'number', wholeNumberOf],
  code: ['code', 'number', wholeNumberOf],
  name: ['name', 'text', stationName],
  latitude: ['latitude', 'number', decimalOf],
  longitude: ['longitude', 'number', decimalOf],
})

export const stations: Entity<Station> = {
  ...uncheckedStations,
  keyColumn: 'name',
  read: (cells) => {
    const station = uncheckedStations.read(cells)
    if (isRefused(station)) return station
    if (station.name === '') return 'name is missing'
    if (Math.abs(station.latitude ?? 0) > 90) return 'latitude is outside -90 to 90'
    return Math.abs(station.longitude ?? 0) > 180 ? 'longitude is outside -180 to 180' : station
  },
}

/** Stations are grouped by name, so names that look the same must be equal. */
function stationName(cell: string): string {
  return textOf(cell)
    .replaceAll(/[\u00ad\u200b\u2060]/g, '')
    .replaceAll(/\s+/g, ' ')
    .trim()
}

export const weather: Entity<Weather> = entityOf('weather', {
  city: ['city', 'folder', textOf],
  isSameDay: ['weather_same_day', 'flag', (cell) => cell !== ''],
  date: ['date', 'time', dateIn],
  // Rounded up, so that 30.0001 is still more than a threshold of 30.
  rainThousandths: ['prectot', 'number', (cell) => measurementOf(cell, Math.ceil)],
})

/** In thousandths. Unlike money, a measurement with more than three decimals is rounded. */
function measurementOf(cell: string, round: (value: number) => number): number | undefined {
  const exact = thousandthsOf(cell)
  if (exact !== undefined) return exact
  const value = decimalOf(cell)
  return typeof value === 'number' ? round(value * 1000) + 0 : undefined
}
