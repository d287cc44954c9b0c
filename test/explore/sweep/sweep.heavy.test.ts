import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { SweepMerge, sweepSeeds, type SweepRequest, type SweepPart } from '../../../explore/sweep/sweep.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'

const RUNS = 12
const request: SweepRequest = {
  settings: { ...raftKv.defaults, operations: 40, durationMs: 2500, bug: 'R14' },
}

function merged(parts: readonly SweepPart[]): SweepMerge {
  const merge = new SweepMerge(raftKv, request.settings)
  for (const part of parts) merge.add(part)
  return merge
}

describe('a sweep', () => {
  const single = Array.from({ length: RUNS }, (_, index) => sweepSeeds(raftKv, request, index + 1, 1))
  const whole = merged(single)

  test('gives the same result however its parts are merged', async () => {
    await fc.assert(
      fc.property(fc.uniqueArray(fc.integer({ min: 1, max: RUNS - 1 })), (cuts) => {
        const ends = [0, ...cuts.sort((a, b) => a - b), RUNS]
        const parts = ends.slice(1).map((end, index) => merged(single.slice(ends[index], end)).part())
        expect(merged(parts).part()).toEqual(whole.part())
        expect(merged(parts).totals()).toEqual(whole.totals())
      }),
    )
  })

  test('gives the same result in one batch as run by run', () => {
    expect(sweepSeeds(raftKv, request, 1, RUNS)).toEqual(whole.part())
  })

  test('computes the median number of successful operations across parts', () => {
    const part = (ok: number, runs: number): SweepPart => ({
      ...single[0]!,
      runs,
      okCounts: [[ok, runs]],
      failures: [],
    })
    expect(merged([part(9, 3), part(4, 1), part(7, 3)]).totals().operations.medianOk).toBe(7)
    expect(merged([part(9, 5), part(4, 1), part(7, 3)]).totals().operations.medianOk).toBe(9)
  })
  test('is unknown when interrupted before its first run ends', () => {
    expect(merged([]).totals()).toMatchObject({ runs: 0, verdict: 'unknown', reason: 'no run has ended' })
  })
})
