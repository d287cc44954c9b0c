import { expect, test } from 'vitest'
import { confusionOf, confusionTable } from '../../bench/confusion.ts'

const failures = [
  { bug: 'A', fingerprint: '1' },
  { bug: 'A', fingerprint: '1' },
  { bug: 'A', fingerprint: '2' },
  { bug: 'B', fingerprint: '2' },
  { bug: 'B', fingerprint: '3' },
]

test('counts the pairs of failures that share a fingerprint, for the same bug and for different bugs', () => {
  const { sameBug, differentBugs } = confusionOf(failures)
  expect(sameBug).toEqual({ together: 1, of: 4 })
  expect(differentBugs).toEqual({ together: 1, of: 6 })
})

test('the table shows the percentage of pairs that share a fingerprint', () => {
  expect(confusionTable(confusionOf(failures))).toBe(
    ['| | A | B |', '|---|---:|---:|', '| A | 33 |  |', '| B | 17 | · |'].join('\n'),
  )
})
