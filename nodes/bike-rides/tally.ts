import type { PlainComputation } from '../pipeline/trial/plain-computation.ts'
import { taking } from '../pipeline/trial/plain-computation.ts'
import * as query from './queries.ts'
import { type Station, stations, trips, type Weather, weather } from './rows.ts'

/** The reference implementation of the three queries, which processes all rows sequentially in one process. */
export function bikeRidesTally(configured: Partial<query.BikeRidesOptions> = {}): PlainComputation {
  const { rainThousandths, years, cities, farMm } = { ...query.PUBLISHED, ...configured }
  const isSelected = query.cityMatcher(cities)
  const rain = new Map<string, Weather>()
  const known = new Map<string, Station>()
  const durations = new Map<string, query.Mean>()
  const departures = new Map<string, query.Departures>()
  const distances = new Map<string, query.Mean>()
  const add = <Row extends query.Mean | query.Departures>(
    sums: Map<string, Row>,
    row: Row,
    added: (one: Row, other: Row) => Row,
  ): void => {
    const sum = sums.get(query.byName(row))
    sums.set(query.byName(row), sum === undefined ? row : added(sum, row))
  }
  return {
    tables: [
      taking(weather, (day) => {
        if (day.rainThousandths > rainThousandths) rain.set(query.weatherDayOf(day), day)
      }),
      taking(stations, (station) => {
        const key = query.stationOf(station)
        known.set(key, query.preferred(known.get(key) ?? station, station))
      }),
      taking(trips, (trip) => {
        const start = known.get(query.startOf(trip))
        const duration = query.durationIn(trip, rain.get(query.dayOf(trip)))
        if (query.isFound(duration)) add(durations, duration, query.meansAdded)
        if (years.includes(trip.year)) add(departures, query.departureFrom(trip, start, years), query.departuresAdded)
        if (!isSelected(trip.city)) return
        const ride = query.rideFrom(trip, start)
        const distance = query.distanceTo(ride, known.get(query.endOf(ride)))
        if (query.isFound(distance)) add(distances, distance, query.meansAdded)
      }),
    ],
    answers: () => ({
      rain_duration: query.durationLines([...durations.values()]),
      doubled_stations: query.departureLines([...departures.values()].filter(query.hasDoubled)),
      far_stations: query.distanceLines([...distances.values()].filter((one) => query.isFar(one, farMm))),
    }),
  }
}
