import { expect, test } from 'vitest'
import { executeRun, outsidePromises, planRun, type RunPlan, type Scenario } from '../../../index.ts'
import { tcpStore } from '../../nodejs/support/tcp-store.ts'

const store = tcpStore('yes')
const crashing: Scenario = { ...store, faults: { kinds: ['kill', 'power-loss'] } }

/** With one server, `mixed` gives the plans that the default strategy then thins out. */
function plansOf(scenario: Scenario, strategy: 'default' | 'mixed' = 'default'): readonly RunPlan[] {
  return Array.from({ length: 80 }, (_, index) => planRun(scenario, index + 1, scenario.defaults, { strategy }))
}

function crashCounts(plans: readonly RunPlan[]): readonly number[] {
  return plans
    .map(({ faults }) => faults.filter((fault) => 'node' in fault && fault.node === 'n1').length)
    .sort((a, b) => a - b)
}

test('most runs restart a program a few times, and some restart it often', () => {
  const counts = crashCounts(plansOf(crashing))
  expect(counts[5]).toBeGreaterThan(0)
  expect(counts[68]).toBeLessThanOrEqual(5)
  expect(counts.at(-1)).toBeGreaterThan(10)
  expect(crashCounts(plansOf(crashing, 'mixed'))[40]).toBeGreaterThan(10)
})

test('limiting the restarts of a program leaves all faults other than crashes unchanged', () => {
  const others = ({ faults }: RunPlan): unknown => faults.filter(({ kind }) => kind !== 'kill' && kind !== 'power-loss')
  expect(plansOf(store).map(others)).toEqual(plansOf(store, 'mixed').map(others))
})

test('crashes triggered by a write occur and stay within the fault model', async () => {
  const scenario: Scenario = {
    ...store,
    faults: { kinds: ['kill'], roles: { kill: ['server'] }, bounds: { outageMs: 2 } },
  }
  const aimed = plansOf(scenario).find(({ faults }) => faults.some(({ when }) => when?.occurrence === 2))
  const { faultsOfMoments } = await outsidePromises(() => executeRun(scenario, aimed!))
  const allowed = { kind: 'kill', node: 'n1', restartAfterMs: expect.toSatisfy((ms: number) => ms <= 2) }
  expect(faultsOfMoments).toMatchObject([allowed, allowed])
})
