import { getEventListeners } from 'node:events'
import { expect, test } from 'vitest'
import { sweep } from '../../../runner/sweep/sweep.ts'
import type { Runner } from '../../../runner/sweep/task.ts'
import { perform } from '../../../runner/sweep/perform.ts'
import { echo } from '../vitest/echo.ts'

test('a sweep leaves no listener on the signal that later sweeps share', async () => {
  const scenario = echo({ defaults: { operations: 2, durationMs: 200 } })
  const runner: Runner = {
    parallel: 1,
    taskRuns: 2,
    run: async (task) => perform(scenario, task),
    verify: () => Promise.reject(new Error('nothing is verified here')),
    close: async () => {},
  }
  const { signal } = new AbortController()
  const [pass] = await sweep({
    scenario,
    request: { settings: scenario.defaults },
    range: { firstSeed: 1, runs: 6 },
    openRunner: () => runner,
    signal,
    onProgress: () => {},
  })
  expect(pass!.merge.totals().runs).toBe(6)
  expect(getEventListeners(signal, 'abort')).toHaveLength(0)
})
