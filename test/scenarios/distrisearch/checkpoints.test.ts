import { describe, expect, test } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { distriSearchCheckpoints } from '../../../scenarios/distrisearch-checkpoints.ts'

const planOf = (seed: number, settings: object = {}) =>
  planRun(distriSearchCheckpoints, seed, { ...distriSearchCheckpoints.defaults, ...settings })
const run = (seed: number, settings: object = {}) => executeRun(distriSearchCheckpoints, planOf(seed, settings))

describe('checkpoints of DistriSearch', () => {
  test('hold the files of one moment while nodes come, go and fail', { timeout: 120_000 }, () => {
    const results = [1, 2, 3, 4].map((seed) => run(seed))
    expect(results.flatMap(({ violations }) => violations)).toEqual([])
    const taken = results.flatMap(({ history }) => history.filter(({ input }) => isCheckpoint(input)))
    expect(taken.filter(({ outcome }) => outcome === 'ok').length).toBeGreaterThan(10)
  })

  test('lack acknowledged files where a majority of the nodes is enough', () => {
    const { id: bug, violates } = distriSearchCheckpoints.bugs![0]!
    const violations = Array.from({ length: 20 }, (_, place) => run(place + 1, { bug }).violations).flat()
    expect(new Set(violations.map(({ property }) => property))).toEqual(new Set([violates]))
  })
})

function isCheckpoint(input: unknown): boolean {
  return (input as { readonly action: string }).action === 'checkpoint'
}
