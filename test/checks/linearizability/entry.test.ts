import { expect, test } from 'vitest'
import { entriesOf, entriesUpTo, precedes } from '../../../checks/linearizability/calls/entry.ts'
import { cas, get, historyOf, set, withOutcome } from '../support/histories.ts'

test('an operation precedes another only if it returned before the other was invoked', () => {
  const [first, second, third] = entriesOf(
    historyOf(['a', set(1), null, 0, 20], ['b', get(), 1, 10, 30], ['a', get(), 1, 25, 40]),
  )
  expect([precedes(first!, second!), precedes(first!, third!), precedes(second!, third!)]).toEqual([false, true, false])
})

test('operations with equal timestamps are concurrent unless event numbers order them', () => {
  const history = historyOf(['a', set(1), null, 0, 10], ['b', get(), 1, 10, 20])
  const [first, second] = entriesOf(history)
  expect(precedes(first!, second!)).toBe(false)
  const numbered = history.map((operation, index) => ({
    ...operation,
    invokedAtEvent: 2 * index,
    returnedAtEvent: 2 * index + 1,
  }))
  const [earlier, later] = entriesOf(numbered)
  expect(precedes(earlier!, later!)).toBe(true)
})

test("a return precedes the client's next invocation in the same event", () => {
  const [first, second] = entriesOf([
    { ...historyOf(['a', set(1), null, 0, 10])[0]!, invokedAtEvent: 1, returnedAtEvent: 7 },
    { ...historyOf(['a', get(), 1, 10, 20])[0]!, id: 1, invokedAtEvent: 7, returnedAtEvent: 9 },
  ])
  expect(precedes(first!, second!)).toBe(true)
})

test('failed operations are dropped and indeterminate ones stay pending', () => {
  const history = historyOf(['a', set(1), null, 0, 10], ['b', set(2), null, 5, 15], ['c', set(3), undefined, 6])
  const entries = entriesOf(withOutcome(withOutcome(history, 0, 'fail'), 1, 'info'))
  expect(entries.map(({ operation, returned }) => [operation.id, returned])).toEqual([
    [1, Infinity],
    [2, Infinity],
  ])
})

test('a failed operation with an observed value keeps its output', () => {
  const [mismatch] = entriesOf(
    historyOf(['a', cas(1, 2), false, 0, 10]).map((operation) => ({ ...operation, outcome: 'fail', observed: true })),
  )
  expect(mismatch).toMatchObject({ output: false, invoked: 0, returned: 1 })
})

test('a history prefix hides the outputs of operations that return later', () => {
  const entries = entriesOf(historyOf(['a', get(), 1, 0, 50], ['b', set(1), null, 10, 20], ['b', get(), 1, 30, 40]))
  const [open, done, ...rest] = entriesUpTo(entries, entries[1]!.returned)
  expect(open).toMatchObject({ output: undefined, returned: Infinity })
  expect(done).toBe(entries[1])
  expect(rest).toEqual([])
})

test.each([
  [{ invokedAtMs: 9, returnedAtMs: 3 }, 'it returned at 3, before it was invoked at 9; give times of a clock that'],
  [{ invokedAtMs: Number.NaN }, 'it needs the times of its invocation and of its return in milliseconds'],
  [{ returnedAtMs: Number.NaN }, 'it needs the times of its invocation and of its return in milliseconds'],
  [{ outcome: 'done' as 'ok' }, 'its outcome must be "ok", "fail" or "info", not "done"'],
])('rejects an operation with %j', (fault, message) => {
  const [good] = historyOf(['a', set(1), null, 0, 10])
  expect(() => entriesOf([{ ...good!, ...fault }])).toThrow(`operation 0 of a: ${message}`)
})
