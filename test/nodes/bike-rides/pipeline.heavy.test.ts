import { expect, test } from 'vitest'
import { bikeRidesPipeline } from '../../../nodes/bike-rides/pipeline.ts'
import type { BikeRidesOptions } from '../../../nodes/bike-rides/queries.ts'
import { bikeRidesTally } from '../../../nodes/bike-rides/tally.ts'
import { batchesOf } from '../../../nodes/pipeline/client/uploads.ts'
import { expectedAnswers } from '../../../nodes/pipeline/trial/plain-computation.ts'
import { tablesOf } from '../../../scenarios/pipelines/bike-rides.ts'
import { resultOf, worldOf } from '../pipeline/support/world.ts'

const cities = ['montreal', 'toronto', 'washington']

test.each<readonly [number, Partial<BikeRidesOptions>]>([
  [1, {}],
  [2, {}],
  [2, { rainThousandths: 12_000, years: [2015, 2016], farMm: 4_000_000 }],
])('%i workers with %j give the same results as a single-process computation', (instances, options) => {
  const tables = tablesOf({ seed: 3, cities, trips: 200, tripsFirst: instances === 1 })
  const uploads = [{ id: 1, atMs: 0, input: null, batches: batchesOf(tables, 50) }]
  const pipeline = bikeRidesPipeline({ instances, ...options })
  const world = worldOf([uploads], { pipeline, options: { rowsPerBatch: 20 } })
  world.run(5_000)
  expect(world.findings).toEqual([])
  const expected = expectedAnswers(bikeRidesTally(options), tables)
  expect(resultOf(world, 'c1')).toEqual(expected)
  for (const rows of Object.values(expected)) expect(rows.length).toBeGreaterThan(0)
  if (Object.keys(options).length > 0) expect(expected).not.toEqual(expectedAnswers(bikeRidesTally(), tables))
})
