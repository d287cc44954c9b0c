import { expect, test } from 'vitest'
import { operations } from '../../bench/operations/operations.ts'
import { POSTGRES_BINS } from '../support/databases.ts'

test.runIf(POSTGRES_BINS.length > 0)(
  'the operations benchmark checks a shop, and serves its calls on real processes',
  async () => {
    const figures = await operations({ shops: 1, rows: 20 })
    const names = figures.filter(({ value }) => value > 0 && value < Infinity).map(({ name }) => name)
    expect(names).toEqual(['operations', 'operations-real', 'operations-trials'])
  },
)
