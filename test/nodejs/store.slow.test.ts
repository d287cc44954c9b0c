import { expect, test } from 'vitest'
import { executeRun, planRun } from '../../index.ts'
import { understood } from '../../explore/causes/understand.ts'
import { fingerprintOf } from '../../explore/run/fingerprint.ts'
import { shrinkFailure } from '../../explore/shrinking/shrink.ts'
import { outsidePromises } from '../../nodejs/host/microtasks.ts'
import { simulationTest } from '../../runner/vitest/index.ts'
import { tcpStore } from './support/tcp-store.ts'

simulationTest('an ordinary store that syncs before it answers is linearizable', tcpStore('yes'), { runs: 10 })

test('a forgotten fsync is found, shrunk to the loss of power, and replayed', { timeout: 120_000 }, async () => {
  const scenario = tcpStore('no')
  await outsidePromises(() => {
    const seeds = Array.from({ length: 50 }, (_, index) => index + 1)
    const plans = seeds.map((seed) => planRun(scenario, seed, scenario.defaults))
    const found = plans.find((plan) => executeRun(scenario, plan).verdict === 'violated')!
    const fingerprint = fingerprintOf(scenario.name, executeRun(scenario, found).violations[0]!)
    const shrunk = shrinkFailure(scenario, found, fingerprint)
    const { plan, result, replays } = shrunk
    expect(replays).toBeLessThan(100)
    expect(plan.faults.map(({ kind }) => kind)).toEqual(['power-loss'])
    expect(plan.operations.length).toBeLessThan(found.operations.length)
    expect(executeRun(scenario, plan).traceHash).toBe(result.traceHash)
    expect(understood(scenario, shrunk, fingerprint)).toBe(shrunk)
    expect(understood(scenario, shrunk, fingerprint, true)).toMatchObject({
      cause: { adversity: 'power loss' },
      bakedIn: { futures: 20 },
    })
  })
})
