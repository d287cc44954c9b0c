import { expect, test } from 'vitest'
import { coffeeShopPipeline } from '../../../nodes/coffee-shop/pipeline.ts'
import { Tally } from '../../../nodes/coffee-shop/tally.ts'
import { madeTables } from '../../../nodes/coffee-shop/trial/made-tables.ts'
import { batchesOf } from '../../../nodes/pipeline/client/uploads.ts'
import { expectedAnswers } from '../../../nodes/pipeline/trial/plain-computation.ts'
import { independentStream } from '../../../sim/random/random.ts'
import { resultOf, worldOf } from '../pipeline/support/world.ts'

test.each([1, 2])('the pipeline matches a single-process computation with %i instances per stage', (instances) => {
  const sales = {
    months: ['2023-12', '2024-01', '2024-07', '2025-06'],
    transactions: 60,
    users: 25,
    cataloguesLast: false,
  }
  const tables = madeTables(sales, (name) => independentStream(instances, name))
  const uploads = [{ id: 1, atMs: 0, input: null, batches: batchesOf(tables, 50) }]
  const world = worldOf([uploads], { pipeline: coffeeShopPipeline({ instances }), options: { rowsPerBatch: 20 } })
  world.run(5_000)
  expect(world.findings).toEqual([])
  const expected = expectedAnswers(new Tally(), tables)
  expect(resultOf(world, 'c1')).toEqual(expected)
  for (const rows of Object.values(expected)) expect(rows.length).toBeGreaterThan(2)
})
