import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { History } from '../../../checks/history.ts'
import { check, findLinearizingRepairs } from '../../../checks/linearizability/linearizable.ts'
import { casRegister } from '../../../checks/models/cas-register.ts'
import { nondeterministic } from '../../../checks/models/nondeterministic.ts'

type Call = readonly [input: object, output?: unknown]

/** Operations that succeed one after another. */
function sequence(calls: readonly Call[]): History {
  return calls.map(([input, output], id) => ({
    id,
    process: `c${id}`,
    input,
    output,
    outcome: 'ok',
    invokedAtMs: 2 * id,
    returnedAtMs: 2 * id + 1,
  }))
}

const repairsOf = (...calls: readonly Call[]) => repairsIn(sequence(calls))

function repairsIn(history: History) {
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

test('a mismatch outside the conflict may have been the reply to another operation', () => {
  const mismatch = (expected: number, next: number) => [{ action: 'cas', expected, next }, false] as const
  const read = [{ action: 'read' }, 3] as const
  const history = sequence([write, mismatch(7, 8), mismatch(2, 3), [{ action: 'write', value: 2 }], read])
  const ofOneClient = history.map((operation) => ({ ...operation, process: 'c' }))
  expect(repairsIn(ofOneClient)).toContainEqual({ kind: 'misdirected', operation: 2, owner: 1 })
})

test('ruling out suspects in groups keeps every write whose repetition explains the last read', async () => {
  const value = fc.integer({ min: 1, max: 4 })
  const property = fc.property(fc.array(value, { minLength: 2, maxLength: 12 }), value, (values, found) => {
    fc.pre(values.at(-1) !== found)
    const writesAndReads = values.flatMap((written): Call[] => [
      [{ action: 'write', value: written }],
      [{ action: 'read' }, written],
    ])
    const repairs = repairsOf(...writesAndReads, [{ action: 'read' }, found])
    const repeated = repairs.filter(({ kind }) => kind === 'twice').map(({ operation }) => operation)
    expect(repeated).toEqual(values.flatMap((written, index) => (written === found ? [2 * index] : [])))
  })
  await fc.assert(property, { seed: 1, numRuns: 100 })
})

test('an expensive model gets a search for repairs in proportion to its check', () => {
  let stateCount = 0
  // Each toss whose result is unknown doubles the number of possible states.
  const coins = nondeterministic<string, { readonly toss?: number }, string>({
    name: 'coins',
    init: () => [''],
    steps: (tossed, { toss }, output) => {
      stateCount += 1
      if (toss === undefined) return output === undefined || output === tossed ? [tossed] : []
      return (output === undefined ? ['heads', 'tails'] : [output]).map((side) => `${tossed} ${toss} ${side}`)
    },
    describe: () => '',
  })
  const tosses = Array.from({ length: 14 }, (_, toss): Call => [{ toss }, 'heads'])
  const history = sequence([...tosses, [{}, 'edge']])
  const verdict = check(history as never, coins)
  if (verdict.verdict !== 'violated') throw new Error('the history is valid')
  findLinearizingRepairs(history, coins, verdict.violations[0]!)
  expect(stateCount).toBeLessThan(50_000)
})
