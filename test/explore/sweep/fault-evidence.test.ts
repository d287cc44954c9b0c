import { expect, test } from 'vitest'
import { always, eventually } from '../../../checks/property.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import type { FaultMenu } from '../../../explore/scenario/scenario.ts'
import { sweepSummary } from '../../../reports/summary.ts'
import { PLAIN } from '../../../reports/text/style.ts'
import { simulate } from '../../../runner/vitest/simulate.ts'
import { smallStore, sweepOf } from '../support/small-store.ts'

const diskless = smallStore({ faults: { kinds: ['slow-sync'] }, network: { loss: 0.01 } })

test('a sweep is unknown if only background loss, and none of the requested faults, took effect', () => {
  expect(sweepOf(diskless, 20)).toMatchObject({
    verdict: 'unknown',
    faults: { loss: expect.any(Number) },
    reason: expect.stringContaining('no fault took effect in 20 runs (requested: slow-sync)'),
  })
})

test('a sweep passes with few seeds, without requested faults, or with one that took effect', () => {
  expect(sweepOf(diskless, 5).verdict).toBe('ok')
  expect(sweepOf(diskless, 20, { nemesis: [] }).verdict).toBe('ok')
  expect(sweepOf(diskless, 20, { nemesis: ['clock-jump'] }).verdict).toBe('ok')
})

test('only the notes that never occur are named', async () => {
  const scenario = smallStore({
    defaults: { clients: 0, operations: 0 },
    server: () => ({ start: (ctx) => (ctx.note('is leader'), {}), onMessage: () => {} }),
    faults: { kinds: ['kill'], leads: 'became leader', moments: ['is leader'] },
  })
  expect(await simulate(scenario, { runs: 20 }, 'code')).toMatchObject({
    verdict: 'unknown',
    reason: expect.stringContaining('waits for the note "became leader",'),
  })
})

test('a test stops early if no operation succeeds', async () => {
  const silent = smallStore({ server: () => ({ start: () => ({}), onMessage: () => {} }), faults: {} })
  const summary = await simulate(silent, { runs: 500 }, '0000000')
  expect(summary).toMatchObject({ verdict: 'unknown', runs: 20 })
  expect(summary.passes).toHaveLength(1)
})

test('the header of a pass names the planted bug', async () => {
  const scenario = smallStore({ bugs: [{ id: 'B1', about: 'nothing', violates: 'p', rarity: 'rare' }] })
  const summary = await simulate(scenario, { runs: 1, bug: 'B1' }, '0000000')
  expect(sweepSummary(summary, PLAIN)).toContain('PASS store --bug B1')
})

test('a liveness failure does not claim that a permanent fault ended', () => {
  const scenario = smallStore({ properties: [eventually('never', () => 'no')] })
  const faults = [{ id: 1, kind: 'kill', node: 'n1', atMs: 1, forGood: true }] as const
  const { violations } = executeRun(scenario, { ...planRun(scenario, 1, scenario.defaults), faults })
  expect(violations[0]!.because[0]).toContain('but some faults are permanent')
})

test('a scenario without a client is told about "clients: 0"', () => {
  expect(() => smallStore({ client: undefined as never })).toThrow('clients: 0')
})

test.each<[FaultMenu, string]>([
  [{}, 'violated'],
  [{ maxDown: 1 }, 'violated'],
  [{ maxDown: 2, recovered: 'recovered' }, 'violated'],
  [{ maxDown: 1, recovered: 'recovered' }, 'ok'],
  [{ maxDown: 'minority', recovered: 'recovered' }, 'ok'],
])('with the fault model %j, "at most one server is down or recovering" is %s', (limit, verdict) => {
  const scenario = smallStore({
    defaults: { clients: 0, operations: 0 },
    server: () => ({
      start: (ctx) => (ctx.setTimer('recover', 100), { isReady: false }),
      onMessage: () => {},
      onTimer: (state, ctx) => {
        state.isReady = true
        ctx.note('recovered')
      },
    }),
    properties: [
      always('quorum', ({ nodes, nowMs }) => {
        const away = nodes.filter(
          ({ up, incarnation, state }) => !up || (incarnation > 1 && !(state as { isReady: boolean }).isReady),
        )
        return nowMs > 0 && away.length > 1 ? 'two are away' : undefined
      }),
    ],
    faults: limit,
  })
  const totals = sweepOf(scenario, 40)
  expect(totals.verdict).toBe(verdict)
  expect(totals.faults['kill']).toBeGreaterThan(10)
})
