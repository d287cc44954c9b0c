import { describe, expect, test } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { distriSearchCheckpoints } from '../../../scenarios/distrisearch-checkpoints.ts'
import { EXTENDED, sized } from '../../support/extended.ts'

const planOf = (seed: number, settings: object = {}) =>
  planRun(distriSearchCheckpoints, seed, { ...distriSearchCheckpoints.defaults, ...settings })
const run = (seed: number, settings: object = {}) => executeRun(distriSearchCheckpoints, planOf(seed, settings))

describe('checkpoints of DistriSearch', () => {
  test('contain a consistent set of files while nodes join, leave and fail', () => {
    const results = sized([1], [1, 2, 3, 4]).map((seed) => run(seed))
    expect(results.flatMap(({ violations }) => violations)).toEqual([])
    const taken = results.flatMap(({ history }) => history.filter(({ input }) => isCheckpoint(input)))
    expect(taken.filter(({ outcome }) => outcome === 'ok').length).toBeGreaterThan(sized(0, 10))
  })

  test('stay on schedule when the admin client is killed and restarted', () => {
    const operations = [1_000, 4_000, 5_000].map((atMs, id) => ({
      id,
      client: 0,
      atMs,
      input: { action: 'checkpoint', node: 'n1' },
    }))
    const faults = [{ id: 1, kind: 'kill', node: 'c1', atMs: 3_200, restartAfterMs: 100 }] as const
    const plan = { ...planOf(1), operations, faults, calmAtMs: 6_000, endMs: 6_000 }
    const taken = executeRun(distriSearchCheckpoints, plan).history.filter(({ input }) => isCheckpoint(input))
    expect(taken.map(({ invokedAtMs }) => Math.round(invokedAtMs))).toEqual([1_000, 4_000, 5_000])
  })

  test.runIf(EXTENDED)('miss acknowledged files under the planted bug that waits for only a majority', () => {
    const { id: bug, violates } = distriSearchCheckpoints.bugs![0]!
    const violations = Array.from({ length: 20 }, (_, place) => run(place + 1, { bug }).violations).flat()
    expect(new Set(violations.map(({ property }) => property))).toEqual(new Set([violates]))
  })
})

function isCheckpoint(input: unknown): boolean {
  return (input as { readonly action: string }).action === 'checkpoint'
}
