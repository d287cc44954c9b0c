import type { PipelineEntry } from './pipeline/pipeline-system.ts'

const coffeeShop: PipelineEntry = {
  name: 'coffee-shop',
  about: 'Run four queries over coffee shop sales',
  data: {
    about: 'Generate coffee shop sales as CSV files, including realistic invalid rows',
    size: {
      option: 'transactions',
      about: 'Number of transactions to generate, with about two items each',
      default: 10_000,
    },
  },
  top: 'Number of best-selling products to list per month in the query_2 files (default: 1)',
  load: async () => (await import('./coffee-shop/system.ts')).coffeeShopSystem,
}

const bikeRides: PipelineEntry = {
  name: 'bike-rides',
  about: 'Run three queries over bike trips, stations and weather',
  data: {
    about: 'Generate trips, stations and weather for three cities as CSV files',
    size: { option: 'trips', about: 'Total number of trips to generate', default: 10_000 },
  },
  flags: [
    {
      option: 'weather-same-day',
      about: 'Each weather row has the date of its weather',
      column: 'weather_same_day',
    },
    {
      option: 'weather-next-day',
      about: 'Each weather row has the date of the next day (default for the files of the public data set)',
      column: 'weather_next_day',
    },
  ],
  settings: [
    {
      flags: '--cities <names>',
      about: 'Comma-separated cities whose stations can appear in far_stations.csv (default: montreal)',
    },
    {
      flags: '--years <first,second>',
      about:
        'Two years to compare; doubled_stations.csv lists stations whose departures at least doubled (default: 2016,2017)',
    },
    {
      flags: '--rain-mm <number>',
      about: 'Rainfall in mm above which a day is included in rain_duration.csv (default: 30)',
    },
    {
      flags: '--far-km <number>',
      about: 'List a station in far_stations.csv if trips to it average more than this many km (default: 6)',
    },
  ],
  load: async (settings) => (await import('./bike-rides/system.ts')).bikeRidesSystem(settings),
}

/** The bundled pipelines. Importing this list does not load their implementations. */
export const pipelines: readonly PipelineEntry[] = [coffeeShop, bikeRides]

export function findPipeline(name: string): PipelineEntry | undefined {
  return pipelines.find((pipeline) => pipeline.name === name)
}
