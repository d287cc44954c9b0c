import { cityMatcher, dayOf, endOf, startOf, stationOf, weatherDayOf } from '../../nodes/bike-rides/queries.ts'
import type { Station, Trip, Weather } from '../../nodes/bike-rides/rows.ts'
import type { InputCheck } from '../pipeline/pipeline-system.ts'

/** Counts the trips that the joins will drop. Weather and stations must be observed before trips. */
export function joinCheck(cities: readonly string[]): InputCheck {
  const days = new Set<string>()
  const stations = new Set<string>()
  const citiesSeen = new Set<string>()
  const counts = new Map<string, number>()
  const count = ({ city }: Trip, missing: string): void => {
    const key = `Trips in ${city} with no matching ${missing}`
    counts.set(key, (counts.get(key) ?? 0) + 1)
  }
  return {
    observe: (table, row) => {
      if (table === 'weather') days.add(weatherDayOf(row as Weather))
      else if (table === 'stations') stations.add(stationOf(row as Station))
      else {
        const trip = row as Trip
        citiesSeen.add(trip.city)
        if (!stations.has(startOf(trip)) || !stations.has(endOf(trip))) count(trip, 'station')
        if (!days.has(dayOf(trip))) count(trip, 'weather')
      }
    },
    warnings: () => [
      ...cities
        .filter((city) => ![...citiesSeen].some(cityMatcher([city])))
        .map(
          (city) =>
            `No trips were found for ${city}, so far_stations.csv has no rows for it. Rename the city's folder or set --cities.`,
        ),
      ...[...counts].map(([what, trips]) => `${what}: ${trips}. Results that need the match leave them out.`),
    ],
  }
}
