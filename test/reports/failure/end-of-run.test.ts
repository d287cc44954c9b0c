import { expect, test } from 'vitest'
import { failureReport } from '../../../reports/failure/failure.ts'
import { answerWords, inputWords } from '../../../reports/text/data.ts'
import { faultWords } from '../../../reports/text/fault-words.ts'
import { PLAIN } from '../../../reports/text/style.ts'
import { endFailure } from '../support/end-failures.ts'

test.each([
  ['Q05', /n1 +n2[^]*Vote #\d+ .*id=113 yes=true[^]*timer in doubt[^]*Decision #\d+ .*id=113/],
  ['Q08', /differ in title: n1 has[^]*periodic events folded[^]*Merge #/],
  [
    'P05',
    /Expected: row 2 of 6.*\n +Actual: +row 2 of 3[^]*best_customers.0 emitted its result.*before batch 0 of visits.0/,
  ],
  ['P07', /quantities_named.0 on w1 still waits for the end marker[^]*END from menu_items[^]*w1 crashes/],
] as const)('the report of %s shows the cause instead of heartbeats', async (bug, cause) => {
  const report = failureReport((await endFailure(bug)).story, PLAIN)
  expect(report).toMatch(cause)
  expect(report).not.toMatch(/heartbeat|timer (?:gossip|ask)/)
})

test('a get is printed with its null result and without the unused value field of its input', () => {
  const input = { action: 'get', key: 'x', value: 7 }
  expect([inputWords(input), answerWords(null, input)]).toEqual(['get x', 'null'])
})

test('a node on both sides of a partition is called a bridge', () => {
  const groups = [
    ['a', 'b'],
    ['b', 'c'],
  ]
  expect(faultWords({ id: 1, kind: 'partition', atMs: 0, forMs: 5, groups })).toContain('bridged by b for')
})
