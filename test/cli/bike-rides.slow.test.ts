import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryFolder } from '../support/temp-folder.ts'
import { petrel, petrelJson } from './support/petrel.ts'

test('generates data per city and computes results from it', () => {
  const folder = temporaryFolder()
  const made = petrelJson(folder, ['data', 'bike-rides', '--trips', '3000', '--out', 'rides'])
  expect(made).toMatchObject({ command: 'data', written: { trips: 3000, stations: 72, weather: 36 } })
  expect(readdirSync(join(folder, 'rides', 'toronto')).sort()).toEqual(['stations.csv', 'trips.csv', 'weather.csv'])
  const compute = ['compute', 'bike-rides', '--data', 'rides', '--results', 'answers']
  const { written } = petrelJson(folder, compute)
  for (const rows of Object.values(written)) expect(rows).toBeGreaterThan(0)
  expect(petrelJson(folder, [...compute, '--weather-same-day']).written).not.toEqual(written)
})

test.each([
  ['client', 'bike-rides', '--top', '2'],
  ['client', 'coffee-shop', '--weather-same-day'],
  ['client', 'raft-kv', '--weather-same-day'],
])('petrel %s %s %s is rejected as not applicable', (...args) => {
  const { status, stderr } = petrel(temporaryFolder(), args)
  expect({ status, stderr }).toEqual({
    status: 64,
    stderr: `petrel: ${args[2]} does not apply to ${args[1]}. Remove it.\n`,
  })
})
