import type { Scenario } from '../../explore/scenario/scenario.ts'
import { CITIES, madeCity } from '../../nodes/bike-rides/made-rides.ts'
import { bikeRidesPipeline } from '../../nodes/bike-rides/pipeline.ts'
import { stations, trips, weather } from '../../nodes/bike-rides/rows.ts'
import { bikeRidesTally } from '../../nodes/bike-rides/tally.ts'
import { gatewayBugs, pipelineBugs } from '../../nodes/pipeline/bugs/index.ts'
import type { ClientTable } from '../../nodes/pipeline/client/uploads.ts'
import { clientTable } from '../../nodes/pipeline/trial/plain-computation.ts'
import { independentStream } from '../../sim/random/random.ts'
import { pipelineScenario, type PipelineTrial } from './pipeline-scenario.ts'

type MadeRides = {
  readonly seed: number
  readonly cities: readonly string[]
  /** Trips per city. */
  readonly trips: number
  /** Whether trips are sent before the tables that they are joined with. */
  readonly tripsFirst: boolean
}

/** All tables, in the order in which a client sends them. */
export function tablesOf({ seed, cities, trips: count, tripsFirst }: MadeRides): readonly ClientTable[] {
  const tables = [weather, stations, trips].map((entity) => {
    const made = cities.map((city) => ({
      ...madeCity(city, count, independentStream(seed, city))[entity.name]!,
      given: { city },
    }))
    return clientTable(entity, made)
  })
  return tripsFirst ? tables.reverse() : tables
}

export const bikeRidesTrial: Omit<PipelineTrial<MadeRides>, 'name' | 'about' | 'bugs'> = {
  pipeline: (instances) => bikeRidesPipeline({ instances }),
  computation: () => bikeRidesTally(),
  drawInput: (random) => ({
    seed: random.integer(0, 0xffffffff),
    cities: CITIES.slice(0, random.integer(1, 2)),
    trips: random.pick([0, 5, 40]),
    tripsFirst: random.chance(0.5),
  }),
  tablesOf,
}

/** The pipeline over bike rides, whose gateway may lose its disk. */
export const bikeRides: Scenario = pipelineScenario({
  ...bikeRidesTrial,
  name: 'bike-rides',
  about: 'A pipeline of streaming joins that stays exact even if the gateway loses its disk',
  bugs: [...pipelineBugs, ...gatewayBugs].sort((one, other) => (one.id < other.id ? -1 : 1)),
  losesGateway: true,
})
