import { expect, test } from 'vitest'
import { service } from '../../bench/programs/services.ts'

test('the service benchmark restarts Express in simulation and as a child process', { timeout: 300_000 }, async () => {
  const figures = await service('express', { simulated: 3, real: 1 })
  expect(figures.filter(({ value }) => value > 0 && value < Infinity).map(({ name }) => name)).toEqual([
    'service-express',
    'service-express-real',
    'service-express-restarts',
    'service-express-failure',
  ])
})
