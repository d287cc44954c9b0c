import { expect, test } from 'vitest'
import { eventually } from '../../../checks/property.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { defineScenario } from '../../../explore/scenario/define-scenario.ts'

function serversOnly(decidedAtMs: number, holds: boolean) {
  const property = eventually('works', ({ nowMs }) => (holds || nowMs < decidedAtMs ? undefined : 'it is broken'), {
    undecided: ({ nowMs }) => (nowMs < decidedAtMs ? 'too few attempts' : undefined),
  })
  return defineScenario({
    name: 'idle',
    about: 'Does nothing',
    defaults: { clients: 0, durationMs: 1_000 },
    server: () => ({ start: () => ({}), onMessage: () => {} }),
    properties: [property],
  })
}

test.each([
  [0, true, { verdict: 'ok', extendedToMs: undefined }],
  [5_000, true, { verdict: 'ok', extendedToMs: 5_000 }],
  [5_000, false, { verdict: 'violated', violations: [{ summary: 'it is broken' }] }],
  [Infinity, true, { verdict: 'unknown', reason: expect.stringContaining('too few attempts') }],
])('a run of 1 s waits for a liveness property that is decided at %d ms as %s', (decidedAtMs, holds, expected) => {
  const scenario = serversOnly(decidedAtMs, holds)
  expect(executeRun(scenario, planRun(scenario, 1, scenario.defaults))).toMatchObject(expected)
})

test('a scenario without a client says what it needs to run with one', () => {
  const scenario = serversOnly(0, true)
  expect(() => planRun(scenario, 1, { ...scenario.defaults, clients: 1, operations: 1 })).toThrow('needs "client"')
})
