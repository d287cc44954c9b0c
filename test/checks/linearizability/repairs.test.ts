import { expect, test } from 'vitest'
import type { History } from '../../../checks/history.ts'
import { check, findLinearizingRepairs } from '../../../checks/linearizability/linearizable.ts'
import { casRegister } from '../../../checks/models/cas-register.ts'

/** The repairs for operations that succeed one after another. */
function repairsOf(...calls: readonly (readonly [input: object, output?: unknown])[]) {
  const history: History = calls.map(([input, output], id) => ({
    id,
    process: `c${id}`,
    input,
    output,
    outcome: 'ok',
    invokedAtMs: 2 * id,
    returnedAtMs: 2 * id + 1,
  }))
  const verdict = check(history as never, casRegister)
  if (verdict.verdict !== 'violated') throw new Error('the history is valid')
  return findLinearizingRepairs(history, casRegister, verdict.violations[0]!)
}

const write = [{ action: 'write', value: 1 }] as const
const cas = (expected: number, next: number) => [{ action: 'cas', expected, next }, true] as const

test('a compare-and-set that could not have succeeded is not called lost', () => {
  expect(repairsOf(write, cas(7, 2))).not.toContainEqual({ kind: 'lost', operation: 1 })
})

test('of two that succeed on the same value, only the first can have been lost', () => {
  const lost = repairsOf(write, cas(1, 2), cas(1, 3)).filter(({ kind }) => kind === 'lost')
  expect(lost).toEqual([{ kind: 'lost', operation: 1 }])
})
