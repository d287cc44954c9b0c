import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { minimize } from '../../../explore/shrinking/minimize.ts'

const items = fc.uniqueArray(fc.integer(), { maxLength: 60 })

describe('minimizing a list', () => {
  test('keeps exactly the required items when they are independent', async () => {
    await fc.assert(
      fc.property(items, fc.func(fc.boolean()), (all, needs) => {
        const needed = all.filter((item) => needs(item))
        expect(minimize(all, (kept) => needed.every((item) => kept.includes(item)))).toEqual(needed)
      }),
    )
  })

  test('returns a list from which no single item can be removed, for any predicate', async () => {
    const any = fc.func(fc.boolean())
    await fc.assert(
      fc.property(items, any, (all, predicate) => {
        const holds = (kept: readonly number[]): boolean => kept.length === all.length || predicate(kept)
        const kept = minimize(all, holds)
        expect(holds(kept)).toBe(true)
        for (const item of kept) expect(holds(kept.filter((other) => other !== item))).toBe(kept.length === 0)
      }),
    )
  })

  test('only tests proper subsequences of the last accepted list', async () => {
    await fc.assert(
      fc.property(items, fc.func(fc.boolean()), (all, predicate) => {
        let last = all
        minimize(all, (kept) => {
          expect(kept).toEqual(last.filter((item) => kept.includes(item)))
          expect(kept.length).toBeLessThan(last.length)
          const holds = predicate(kept)
          if (holds) last = [...kept]
          return holds
        })
      }),
    )
  })

  test('needs fewer than 60 tests to find 2 of 1,000 items', () => {
    let calls = 0
    const all = Array.from({ length: 1000 }, (_, index) => index)
    expect(minimize(all, (kept) => (calls++, kept.includes(123) && kept.includes(877)))).toEqual([123, 877])
    expect(calls).toBeLessThan(60)
  })
})
