import { CITIES, OTHER_WEATHER_COLUMNS } from '../../nodes/bike-rides/made-rides.ts'
import { cityMatcher } from '../../nodes/bike-rides/queries.ts'
import { weather } from '../../nodes/bike-rides/rows.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { missingFrom } from '../pipeline/tables/header.ts'
import type { InputFile } from '../pipeline/tables/input-reader.ts'

const isPublicCity = cityMatcher(CITIES)

/**
 * The public data set lists each day's weather under the next day. Nothing in the dates of another file shows whether
 * it does the same, so the user must say.
 *
 * @throws UsageError if it is unknown which day a file's weather belongs to
 */
export function checkWeatherDates({ table, path, folder, header, flags }: InputFile): void {
  if (table !== weather.name) return
  const isSameDay = flags.has('weather_same_day')
  const isNextDay = flags.has('weather_next_day')
  if (isSameDay && isNextDay)
    throw new UsageError('bad-option', '--weather-same-day and --weather-next-day contradict each other. Remove one.')
  const isPublicData = isPublicCity(folder) && missingFrom(header, OTHER_WEATHER_COLUMNS).length === 0
  if (isSameDay || isNextDay || isPublicData) return
  throw new UsageError(
    'bad-table',
    `${path} is not a file of the public data set, so its dates are ambiguous. Pass --weather-same-day if each row ` +
      'has the date of its weather, or --weather-next-day if it has the date of the next day, as in the public data set.',
  )
}
