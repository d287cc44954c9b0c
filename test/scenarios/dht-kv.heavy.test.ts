import { describe, expect, test } from 'vitest'
import { planRun } from '../../explore/plan/plan-run.ts'
import { executeRun } from '../../explore/run/run.ts'
import type { DhtInput } from '../../nodes/dht/client.ts'
import { dhtKv } from '../../scenarios/dht-kv.ts'
import { calmRun } from './support/calm-run.ts'
import { sample, sized } from '../support/extended.ts'

const SEEDS = Array.from({ length: sized(4, 15) }, (_, seed) => seed + 1)

describe('dht-kv', () => {
  test('satisfies its properties while nodes join, leave and fail, and most operations succeed', () => {
    const plans = SEEDS.map((seed) => planRun(dhtKv, seed, dhtKv.defaults))
    const results = plans.map((plan) => executeRun(dhtKv, plan))
    expect(
      results
        .filter(({ verdict }) => verdict !== 'ok')
        .map(({ seed, violations, reason }) => ({ seed, violations, reason })),
    ).toEqual([])
    // A run with values at the limit plans only a few operations.
    const usual = results.filter((_, index) => plans[index]!.operations.length >= dhtKv.defaults.operations)
    const ok = usual.map(({ operations }) => operations.ok).sort((one, other) => one - other)
    expect(ok[ok.length >> 1]).toBeGreaterThanOrEqual(180)
    const seen = new Set(results.flatMap(({ sometimes }) => Object.keys(sometimes)))
    for (const name of [
      'a member left',
      'another view refused',
      'quorums in several rings',
      'siblings shown to a client',
    ])
      expect(seen).toContain(name)
  })

  test('starts no operations near the end of a run, even from a client that was down for most of the fault phase', () => {
    const plan = planRun(dhtKv, 1, dhtKv.defaults)
    const { history } = executeRun(dhtKv, {
      ...plan,
      faults: [{ kind: 'kill', node: 'c1', atMs: 1_000, restartAfterMs: 6_000, id: 1 }],
    })
    const lastMs = Math.max(...history.map(({ invokedAtMs }) => invokedAtMs))
    expect(lastMs).toBeGreaterThan(11_000)
    expect(lastMs).toBeLessThanOrEqual(12_100)
  })

  test('reports a departed node that is still in the ring at the end, even if the property held earlier', () => {
    const plan = planRun(dhtKv, 4, { ...dhtKv.defaults, bug: 'as-published-leave' }, { strategy: 'default' })
    const untilItHolds = dhtKv.properties(plan.settings).map((property) => ({ ...property, atEnd: false }))
    expect(executeRun({ ...dhtKv, properties: () => untilItHolds }, plan).verdict).toBe('ok')
    expect(executeRun(dhtKv, plan).violations.map(({ property }) => property)).toEqual(['the ring has no ghosts'])
  })

  test('completes over 85% of operations when nodes join and leave without faults', () => {
    for (const seed of sample([1, 2, 3, 4], 1)) expect(calmRun(dhtKv, seed)).toBeGreaterThan(0.85)
  })

  // A deployed node exits when it has left, so a client that asks it to join again waits, and starts fewer operations.
  test.each([7, 8, 11])('with the deployed settings of seed %d, completes over 85% of those that start', (seed) => {
    const plan = planRun(dhtKv, seed, dhtKv.defaults)
    const network = { ...plan.network, loss: 0, duplication: 0, anyOrder: false }
    const { operations, history } = executeRun(dhtKv, { ...plan, network, syncMs: [0.2, 2], faults: [] })
    expect(history.length).toBeGreaterThan(100)
    expect(operations.ok / history.length).toBeGreaterThan(0.85)
  })

  test('with the deployed settings, clients reach the routes, which refuse some of their odd requests', () => {
    const { verdict, history } = executeRun(dhtKv, { ...planRun(dhtKv, 7, dhtKv.defaults), faults: [] })
    const served = history.filter(({ outcome }) => outcome === 'ok')
    const probes = served.filter(({ input }) => (input as DhtInput).action === 'probe')
    const keys = served.flatMap(({ input }) => (input as { key?: string }).key ?? [])
    expect(verdict).toBe('ok')
    expect(probes.map(({ output }) => output)).toEqual(expect.arrayContaining([{ status: 200 }, { status: 400 }]))
    expect(keys.filter((key) => !/^[a-z]{5}$/.test(key))).not.toEqual([])
  })
})
