import type { Random } from '../../sim/machine/machine.ts'
import type { MadeTable } from '../tables/made-table.ts'
import { stations, trips, weather } from './rows.ts'

export const CITIES = ['montreal', 'toronto', 'washington']

/** The measurements that the real data set has beside the rainfall. The reader recognises its files by them. */
export const OTHER_WEATHER_COLUMNS: readonly string[] = [
  ...'qv2m rh2m ps t2m_range ts t2mdew t2mwet t2m_max t2m_min t2m'.split(' '),
  ...'ws50m_range ws10m_range ws50m_min ws10m_min ws50m_max ws10m_max ws50m ws10m'.split(' '),
]
const OTHER_WEATHER_CELLS = OTHER_WEATHER_COLUMNS.map(() => '11.29')

const YEARS = [2015, 2016, 2017]
/** Trip dates. As in the real data set, each day's weather is recorded under the next date. */
const DAYS = ['02-27', '06-30', '07-01', '12-30']
const DAYS_AFTER = ['02-28', '07-01', '07-02', '12-31']
const NAMES = ['Old Port', 'Market, North', 'The "Mill"', '=1+1 Street', 'Näckrosen', 'Library', 'Museum', 'Airport']
/** Includes values on both sides of the query's threshold. */
const RAIN = ['0.0', '12.25', '30.0', '30.01', '61.5']
const SECONDS = ['0.0', '59.0', '660.0', '1234.5', '7200']

/** Generates a city's tables in the format of the real data set, in which only Montreal has coordinates. */
export function madeCity(city: string, tripCount: number, random: Random): Readonly<Record<string, MadeTable>> {
  return {
    [weather.name]: {
      columns: ['date', 'prectot', ...OTHER_WEATHER_COLUMNS, 'yearid'],
      rows: YEARS.flatMap((year) =>
        DAYS_AFTER.map((day) => [`${year}-${day}`, random.pick(RAIN), ...OTHER_WEATHER_CELLS, String(year)]),
      ),
    },
    [stations.name]: {
      columns: ['code', 'name', 'latitude', 'longitude', 'yearid'],
      rows: YEARS.flatMap((year) =>
        NAMES.map((name, at) => {
          const place = city === CITIES[0] ? [`${45.5 + at / 50}`, `${-73.6 - at / 100}`] : ['', '']
          return [String(codeOf(year, at)), name, ...place, String(year)]
        }),
      ),
    },
    [trips.name]: {
      columns: 'start_date start_station_code end_date end_station_code duration_sec is_member yearid'.split(' '),
      rows: madeTrips(tripCount, random),
    },
  }
}

/** A station's code changes every year. */
function codeOf(year: number, station: number): number {
  return 6000 + ((station + year) % NAMES.length)
}

/** Generates trips. One in ten repeats the previous row, and one in twenty has no duration or an unknown station. */
function* madeTrips(count: number, random: Random): Generator<readonly string[]> {
  let last: readonly string[] | undefined
  for (let made = 0; made < count; made++) {
    if (last === undefined || !random.chance(0.1)) {
      const year = random.pick(YEARS)
      // Make some stations much more popular in the last year.
      const start = random.integer(0, year === 2017 && random.chance(0.7) ? 2 : NAMES.length - 1)
      const end = random.chance(0.1) ? start : random.integer(0, NAMES.length - 1)
      const day = `${year}-${random.pick(DAYS)}`
      const from = random.chance(0.025) ? '1' : String(codeOf(year, start))
      const seconds = random.chance(0.025) ? 'NULL' : random.pick(SECONDS)
      last = [`${day} 08:30:00`, from, `${day} 08:41:00`, String(codeOf(year, end)), seconds, '1', String(year)]
    }
    yield last
  }
}
