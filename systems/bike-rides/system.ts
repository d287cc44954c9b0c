import { CITIES, madeCity } from '../../nodes/bike-rides/made-rides.ts'
import { bikeRidesPipeline } from '../../nodes/bike-rides/pipeline.ts'
import { ANSWER_COLUMNS, type BikeRidesOptions, PUBLISHED } from '../../nodes/bike-rides/queries.ts'
import { trips } from '../../nodes/bike-rides/rows.ts'
import { bikeRidesTally } from '../../nodes/bike-rides/tally.ts'
import { independentStream } from '../../sim/random/random.ts'
import { readAll } from '../pipeline/compute.ts'
import type { DataRequest, PipelineSystem, InputCheck, QuerySettings } from '../pipeline/pipeline-system.ts'
import { type MadeFile, writeData } from '../pipeline/write-data.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { thousandthsOf } from '../../nodes/tables/cells.ts'
import type { InputRules } from '../pipeline/tables/input-reader.ts'
import { withFewInvalidRows } from '../pipeline/few-invalid-rows.ts'
import { joinCheck } from './join-check.ts'
import { checkWeatherDates } from './weather-dates.ts'

const INPUT_RULES: InputRules = {
  instants: ['start_date'],
  sharedByFolders: ['weather', 'stations'],
  checkFile: checkWeatherDates,
}

/** Three queries over bike rides in several cities. */
export function bikeRidesSystem(settings: QuerySettings = {}): PipelineSystem {
  const options = queryOptions(settings)
  const inputCheck = (): InputCheck => joinCheck(options.cities)
  return {
    name: 'bike-rides',
    pipeline: (instances) => bikeRidesPipeline({ ...options, instances }),
    answers: {
      ...ANSWER_COLUMNS,
      doubled_stations: ['city', 'station', ...options.years.map((year) => `year_${year}`)],
    },
    inputRules: INPUT_RULES,
    inputCheck,
    compute: async (folder, { reading, signal }) => {
      const tally = bikeRidesTally(options)
      const found = await readAll(tally, folder, reading, INPUT_RULES, signal, inputCheck())
      return { ...found, answers: tally.answers() }
    },
    makeData: (request) => writeData(request.folder, generateFiles(request), request.signal),
  }
}

function queryOptions({ cities, years, rainMm, farKm }: QuerySettings): BikeRidesOptions {
  const names = cities?.split(',').map((city) => city.trim()) ?? PUBLISHED.cities
  if (names.includes(''))
    throw new UsageError('bad-setting', `--cities ${cities}: expected names such as montreal,toronto.`)
  const [first, second] = years?.split(',').map(Number) ?? PUBLISHED.years
  if (years !== undefined && (!/^\d{4}, ?\d{4}$/.test(years) || first === second))
    throw new UsageError('bad-setting', `--years ${years}: expected two different years such as 2016,2017.`)
  return {
    cities: names,
    years: [first!, second!],
    rainThousandths: rainMm === undefined ? PUBLISHED.rainThousandths : threshold('--rain-mm', rainMm),
    farMm: farKm === undefined ? PUBLISHED.farMm : 1000 * threshold('--far-km', farKm),
  }
}

function threshold(flag: string, text: string): number {
  const thousandths = thousandthsOf(text)
  if (thousandths !== undefined && thousandths >= 0) return thousandths
  throw new UsageError(
    'bad-setting',
    `${flag} ${text}: expected a non-negative number with up to three decimals, such as 12.5.`,
  )
}

/** Generates one folder per city, with one file per table. */
function* generateFiles({ size, seed }: DataRequest): Generator<MadeFile> {
  for (const [index, city] of CITIES.entries()) {
    const tripCount = Math.floor((size + index) / CITIES.length)
    for (const [name, table] of Object.entries(madeCity(city, tripCount, independentStream(seed, city))))
      yield [name, `${city}/${name}`, name === trips.name ? withFewInvalidRows(trips, table, tripCount) : table]
  }
}
