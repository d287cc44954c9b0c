import { expect, test } from 'vitest'
import { PIECE_BYTES } from '../../nodes/distrisearch/client/operations.ts'
import { withChoices } from '../../scenarios/overlaps/overlap.ts'
import { sometimes } from '../../checks/property.ts'
import { planRun } from '../../explore/plan/plan-run.ts'
import { executeRun } from '../../explore/run/run.ts'
import { searchState } from '../../nodes/distrisearch/properties/search-state.ts'
import { SweepMerge, sweepSeeds } from '../../explore/sweep/sweep.ts'
import { shippedScenarios } from '../../runner/project/shipped-scenarios.ts'
import { EXTENDED, sized } from '../support/extended.ts'

const OVERLAPS = shippedScenarios.filter(({ name }) => name.endsWith('-overlaps'))

test.each(OVERLAPS)('$name passes, and a long sweep reaches every overlap', async ({ load }) => {
  const scenario = await load()
  const merge = new SweepMerge(scenario, scenario.defaults)
  merge.add(sweepSeeds(scenario, { settings: scenario.defaults }, 1, sized(1, 200)))
  const { failures, neverSeen } = merge.totals()
  expect(failures).toEqual([])
  if (EXTENDED) expect(neverSeen).toEqual([])
})

test('a stage forgets a session whose last notice has reached the delivery limit', async () => {
  const scenario = await OVERLAPS.find(({ name }) => name === 'bike-rides-overlaps')!.load()
  const merge = new SweepMerge(scenario, scenario.defaults)
  merge.add(sweepSeeds(scenario, { settings: scenario.defaults }, 0xd4, 1))
  expect(merge.totals().failures).toEqual([])
})

test('a DHT node that restarts does not take a tombstone that it has handed over for a collected one', async () => {
  const scenario = await OVERLAPS.find(({ name }) => name === 'dht-kv-overlaps')!.load()
  expect(executeRun(scenario, planRun(scenario, 70, scenario.defaults)).violations).toEqual([])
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
  // Only the index reads values at a start. A failed read of a value that is not lost worked at the second try.
  const readFailedOnce = sometimes('a read failed once at a start', (view, _memory, changed) => {
    const storage = searchState(changed)?.storage
    if (storage === undefined || view.truth!.clockMs(changed.id) > 0) return false
    return storage.tally.lostValues > [...storage.items.values()].filter(({ isLost }) => isLost).length
  })
  const properties = [...scenario.properties(scenario.defaults), readFailedOnce]
  const drawn = planRun(scenario, 4, scenario.defaults)
  const topology: typeof scenario.topology = (input) =>
    scenario.topology(withChoices(input, { 'values in files above': [PIECE_BYTES - 1] }))
  // Random plans have this once in hundreds of runs, so nodes restart again and again on disks that fail at times.
  const faults = Array.from({ length: 30 }, (_, index) => {
    const restart = { node: `n${1 + (index % 5)}`, atMs: drawn.calmAtMs * (0.4 + index / 60), restartAfterMs: 5 }
    return [
      { ...restart, id: 2 * index + 1, kind: 'kill' },
      { ...restart, id: 2 * index + 2, kind: 'disk-error', probability: 0.1, forMs: 6 },
    ] as const
  }).flat()
  const plan = { ...drawn, faults }
  const result = executeRun({ ...scenario, topology, properties: () => properties }, plan)
  expect(result.sometimes[readFailedOnce.name]).toBeGreaterThan(0)
  expect(result.violations).toEqual([])
})
