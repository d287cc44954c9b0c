import { describe, expect, test } from 'vitest'
import type { Pipeline, Stage } from '../../../nodes/pipeline/declaration/pipeline.ts'
import { planOf } from '../../../nodes/pipeline/declaration/plan.ts'
import { shopSums } from './support/shop-sums.ts'

describe('rejects an inconsistent pipeline definition', () => {
  const { sums } = shopSums.stages
  const withStages = (changed: Readonly<Record<string, Stage>>): Pipeline => ({
    ...shopSums,
    stages: { ...shopSums.stages, ...changed },
  })

  test.each([
    [
      withStages({ sums: { ...sums, from: 'sale' } }),
      'stage sums takes rows from sale, and there is no such source, or stage before it',
    ],
    [
      withStages({ 'my sums': sums }),
      "'my sums' is not a valid name: use a letter followed by up to 39 letters, digits or underscores",
    ],
    [withStages({ sales: sums }), 'there is more than one sales'],
    [withStages({ sums: { ...sums, instances: 0 } }), 'stage sums cannot have 0 instances'],
    [withStages({ more: sums }), 'no stage or answer uses the rows of more'],
    [
      { ...shopSums, sources: [...shopSums.sources, { ...shopSums.sources[0]!, name: 'towns' }] },
      'no stage or answer uses the rows of towns',
    ],
    [withStages({ named: { ...shopSums.stages.named, table: 'sums' } }), 'stage named joins sums with itself'],
    [{ ...shopSums, answers: {} }, 'pipeline shops has no answers'],
  ])('with an error that names the problem (case %#)', (pipeline, expectedError) => {
    expect(() => planOf(pipeline)).toThrow(expectedError)
  })
})

describe('the layout', () => {
  const layoutWith = (changes: object): string =>
    planOf({ ...shopSums, stages: { ...shopSums.stages, best: { ...shopSums.stages.best, ...changes } } }).layout
  const withBody = (body: string): string => layoutWith({ compare: new Function('one', 'other', body) })

  test('depends on the text of a function and on the other fields of a stage', () => {
    expect(withBody('return 1')).not.toBe(withBody('return -1'))
    expect(layoutWith({ count: 3 })).not.toBe(layoutWith({ count: 2 }))
  })

  test('does not depend on line endings', () => {
    expect(withBody('const order = 1\r\nreturn order')).toBe(withBody('const order = 1\nreturn order'))
  })
})
