import type { Pipeline } from '../pipeline/declaration/pipeline.ts'
import { refusedLines } from '../pipeline/declaration/refused-lines.ts'
import * as query from './queries.ts'
import { type Station, stations, type Trip, trips, type Weather, weather } from './rows.ts'

interface Instances {
  /** The number of workers that share each large stage. Default: 1. */
  readonly instances?: number
}

/** The pipeline for the three bike ride queries. It also counts rejected rows. */
export function bikeRidesPipeline({
  instances = 1,
  ...configured
}: Partial<query.BikeRidesOptions> & Instances = {}): Pipeline {
  const { rainThousandths, years, cities, farMm } = { ...query.PUBLISHED, ...configured }
  const isSelected = query.cityMatcher(cities)
  const ofTrips = { kind: 'join', broadcast: true, instances } as const
  const withStation = { ...ofTrips, table: 'stations', by: query.stationOf, merge: query.preferred } as const
  const mean = { by: query.byName, merge: query.meansAdded }
  const departures = { by: query.byName, merge: query.departuresAdded }
  return {
    name: 'bike_rides',
    // Send the join tables first, so that trips need not wait for them.
    sources: [weather, stations, trips],
    stages: {
      rainy_days: { kind: 'filter', from: 'weather', where: (day: Weather) => day.rainThousandths > rainThousandths },
      trips_by_day: {
        ...ofTrips,
        from: 'trips',
        on: query.dayOf,
        table: 'rainy_days',
        by: query.weatherDayOf,
        merge: (day: Weather) => day,
        join: query.durationIn,
      },
      trips_in_rain: { kind: 'filter', from: 'trips_by_day', where: query.isFound },
      durations_of_batch: { kind: 'group', from: 'trips_in_rain', ...mean },
      durations: { kind: 'aggregate', from: 'durations_of_batch', instances, ...mean },

      trips_in_years: { kind: 'filter', from: 'trips', where: ({ year }: Trip) => years.includes(year) },
      starts: {
        ...withStation,
        from: 'trips_in_years',
        on: query.startOf,
        join: (trip: Trip, station: Station | undefined) => query.departureFrom(trip, station, years),
      },
      departures_of_batch: { kind: 'group', from: 'starts', ...departures },
      departures: { kind: 'aggregate', from: 'departures_of_batch', instances, ...departures },
      doubled: { kind: 'filter', from: 'departures', where: query.hasDoubled },

      trips_in_cities: { kind: 'filter', from: 'trips', where: ({ city }: Trip) => isSelected(city) },
      from_stations: { ...withStation, from: 'trips_in_cities', on: query.startOf, join: query.rideFrom },
      to_stations: { ...withStation, from: 'from_stations', on: query.endOf, join: query.distanceTo },
      distances: { kind: 'filter', from: 'to_stations', where: query.isFound },
      distances_of_batch: { kind: 'group', from: 'distances', ...mean },
      mean_distances: { kind: 'aggregate', from: 'distances_of_batch', instances, ...mean },
      far: { kind: 'filter', from: 'mean_distances', where: (one: query.Mean) => query.isFar(one, farMm) },
    },
    answers: {
      rain_duration: { from: 'durations', lines: query.durationLines },
      doubled_stations: { from: 'doubled', lines: query.departureLines },
      far_stations: { from: 'far', lines: query.distanceLines },
      refused: { from: 'refused', lines: refusedLines },
    },
  }
}
