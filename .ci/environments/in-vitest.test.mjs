import * as petrel from 'petrel'
import { expect, test } from 'vitest'
import runScenarios from './scenarios.cjs'

test('async nodes and tabs run as they do in plain Node', { timeout: 120_000 }, async () => {
  expect(await runScenarios(petrel)).toBe(process.env.EXPECTED)
})
