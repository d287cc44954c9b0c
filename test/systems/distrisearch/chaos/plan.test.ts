import { expect, test } from 'vitest'
import { planTroubles } from '../../../../systems/distrisearch/chaos/nodes/plan.ts'

const kinds = (seed: number, durationMs: number, of?: Parameters<typeof planTroubles>[2]) =>
  planTroubles(seed, durationMs, of).map(({ kind }) => kind)

test('plans are deterministic, and a longer run extends the same plan', () => {
  expect(planTroubles(7, 60_000)).toEqual(planTroubles(7, 60_000))
  expect(planTroubles(7, 60_000)).not.toEqual(planTroubles(8, 60_000))
  expect(kinds(7, 600_000).slice(0, kinds(7, 60_000).length)).toEqual(kinds(7, 60_000))
})

test('plans use every fault kind, with zero to two extra nodes at any time', () => {
  for (let seed = 1; seed <= 50; seed++) {
    const all = kinds(seed, 600_000)
    expect(new Set(all)).toEqual(new Set(['kill', 'pause', 'join', 'leave']))
    let joined = 0
    for (const kind of all) {
      joined += kind === 'join' ? 1 : kind === 'leave' ? -1 : 0
      expect([0, 1, 2]).toContain(joined)
    }
  }
})

test('plans use only the selected fault kinds', () => {
  expect(new Set(kinds(1, 60_000, ['kill']))).toEqual(new Set(['kill']))
  expect(kinds(1, 1, ['pause'])).toEqual(['pause'])
  expect(kinds(1, 60_000, [])).toEqual([])
})
