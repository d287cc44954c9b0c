import { expect, test } from 'vitest'
import { SweepMerge, sweepSeeds } from '../../explore/sweep/sweep.ts'
import { shippedScenarios } from '../../runner/project/shipped-scenarios.ts'
import { EXTENDED, sized } from '../support/extended.ts'

const OVERLAPS = shippedScenarios.filter(({ name }) => name.endsWith('-overlaps'))

test.each(OVERLAPS)('$name passes, and a long sweep reaches every overlap', { timeout: 600_000 }, async ({ load }) => {
  const scenario = await load()
  const merge = new SweepMerge(scenario, scenario.defaults)
  merge.add(sweepSeeds(scenario, { settings: scenario.defaults }, 1, sized(1, 200)))
  const { failures, neverSeen } = merge.totals()
  expect(failures).toEqual([])
  if (EXTENDED) expect(neverSeen).toEqual([])
})

test('a stage forgets a session whose last notice has reached the delivery limit', { timeout: 120_000 }, async () => {
  const scenario = await OVERLAPS.find(({ name }) => name === 'bike-rides-overlaps')!.load()
  const merge = new SweepMerge(scenario, scenario.defaults)
  merge.add(sweepSeeds(scenario, { settings: scenario.defaults }, 0xd4, 1))
  expect(merge.totals().failures).toEqual([])
})

test('a node that answers searches right after a long partition is caught', async () => {
  const scenario = await OVERLAPS.find(({ name }) => name === 'distrisearch-overlaps')!.load()
  const failuresWith = (bug?: string) => {
    const settings = { ...scenario.defaults, ...(bug && { bug }) }
    const merge = new SweepMerge(scenario, settings)
    merge.add(sweepSeeds(scenario, { settings }, 2, 1))
    return merge.totals().failures
  }
  expect(failuresWith()).toEqual([])
  expect(JSON.stringify(failuresWith('answers-before-catch-up'))).toContain('a node that was cut off catches up')
})

test('a file is indexed although its first read after a restart fails', async () => {
  const scenario = await OVERLAPS.find(({ name }) => name === 'distrisearch-overlaps')!.load()
  const merge = new SweepMerge(scenario, scenario.defaults)
  merge.add(sweepSeeds(scenario, { settings: scenario.defaults }, 0x302, 1))
  expect(merge.totals().failures).toEqual([])
})
