import { expect, test } from 'vitest'
import { afterwards, always, inHistory } from '../../../checks/property.ts'
import { exploreAll } from '../../../explore/exhaustive/search.ts'
import { smallSystem } from '../../../explore/exhaustive/small-scenario.ts'
import { echo } from '../../runner/vitest/echo.ts'

const verdictOf = (more: Parameters<typeof echo>[0]) => {
  const scenario = echo(more)
  const settings = { ...scenario.defaults, nodes: 1, clients: 1, operations: 1 }
  return exploreAll(smallSystem(scenario, settings), { depth: 1, timeouts: 1 })
}

test('returns unknown when no operation completes and only histories are checked', () => {
  const fine = inHistory('fine', () => undefined)
  expect(verdictOf({ properties: [fine] })).toMatchObject({
    verdict: 'unknown',
    reason: expect.stringContaining('nothing was checked'),
  })
  expect(verdictOf({ properties: [afterwards('fine', () => undefined)] }).verdict).toBe('unknown')
  expect(verdictOf({ properties: [fine, always('up', () => undefined)] }).verdict).toBe('ok')
})
