import { expect, test } from 'vitest'
import { sampleWithSeed } from '../support/extended.ts'

const CASES = ['a', 'b', 'c', 'd', 'e']

test('a sample has distinct cases, and each case is in the sample of some seed', () => {
  const samples = [10, 11, 12, 13, 14].map((seed) => sampleWithSeed(CASES, 2, seed))
  expect(samples.map((cases) => new Set(cases).size)).toEqual([2, 2, 2, 2, 2])
  expect(new Set(samples.flat())).toEqual(new Set(CASES))
})

test('the test files get the seed that the run has printed', () => {
  expect(process.env['PETREL_TEST_SAMPLE']).toMatch(/^\d+$/)
})
