import { describe, expect, test } from 'vitest'
import { refuters } from '../../../checks/linearizability/refuters/index.ts'
import { check } from '../../../checks/linearizability/linearizable.ts'
import type { History, Operation } from '../../../checks/history.ts'
import type { Model } from '../../../checks/model.ts'
import { casRegister } from '../../../checks/models/cas-register.ts'
import type { CasRegisterInput } from '../../../checks/models/cas-register.ts'
import { counter } from '../../../checks/models/counter.ts'
import type { CounterInput } from '../../../checks/models/counter.ts'
import { kv } from '../../../checks/models/kv.ts'
import { lock } from '../../../checks/models/lock.ts'
import { queue, stack } from '../../../checks/models/queue.ts'
import { set } from '../../../checks/models/set.ts'
import type { Specialist } from '../../../checks/linearizability/specialist.ts'
import type { Dice, Play } from '../support/dice.ts'
import { diceOf } from '../support/dice.ts'
import { holdAgainstBruteForce } from '../support/hold-against.ts'
import {
  bagging,
  counting,
  locking,
  queueOfFew,
  registerOfFew,
  scribbling,
  setOfFew,
  stackOfFew,
} from '../support/repeated-plays.ts'

const anyRefuter: Specialist = (entries, model) => {
  for (const refuter of refuters) {
    const verdict = refuter(entries, model)
    if (verdict) return verdict
  }
  return undefined
}

const plays = [
  ['registers', registerOfFew],
  ['queues', queueOfFew],
  ['stacks', stackOfFew],
  ['sets', setOfFew],
  ['counters', counting],
  ['locks', locking],
  ['strings', scribbling],
  ['bags', bagging],
] as [string, Play<unknown>][]

test.each(plays)('refuters never reject a small linearizable history of %s', (_, play) => {
  const tally = holdAgainstBruteForce(anyRefuter, play, { seed: 3, count: 1000, length: 7 })
  expect(tally.ok).toBe(0)
  expect(tally.violated + tally.left).toBe(1000)
})

const CLIENTS = 24

/** Fully concurrent operations. Compare-and-sets are indeterminate, and the operation `last` returns `output`. */
function allAtOnce<Input>(inputs: readonly object[], last: object, output: unknown): History<Input, unknown> {
  const call = (input: object, id: number): Operation => {
    const started = { id, process: `c${id}`, input, invokedAtMs: id / 100 }
    if ('expected' in input) return { ...started, returnedAtMs: Infinity, outcome: 'info' }
    return { ...started, returnedAtMs: 100 + id, outcome: 'ok', output: id === inputs.length ? output : undefined }
  }
  return [...inputs, last].map(call) as History<Input, unknown>
}

const many = (inputOf: (number: number) => object) => Array.from({ length: CLIENTS }, (_, number) => inputOf(number))
const appends = many((number) => ({ action: 'append', key: 'x', value: `v${number}` }))
const changes = many((number) => ({ action: number % 2 ? 'add' : 'remove', value: number >> 1 }))
const additions = many((number) => ({ action: 'add', amount: 2 ** number }))
const owned = many((number) => ({ action: number % 2 ? 'acquire' : 'release', owner: `c${number >> 1}` }))
const duplicated = (action: string) => many((number) => ({ action, value: number >> 1 }))
const swaps = many((number) => ({ action: 'cas', expected: number % 5, next: (number * 3 + 1) % 5 }))

describe('finds an impossible result among many clients without trying every order', () => {
  test.each([
    ['a value that was never written', casRegister, swaps, { action: 'read' }, 99],
    ['a string that the appends cannot produce', kv, appends, { action: 'get', key: 'x' }, 'v1z'],
    ['a string that contains one append twice', kv, appends, { action: 'get', key: 'x' }, 'v1v1'],
    ['a value that was never added', set, changes, { action: 'read' }, [99]],
    ['a value that was never enqueued', queue, duplicated('enqueue'), { action: 'dequeue' }, 99],
    ['a value that was never pushed', stack, duplicated('push'), { action: 'pop' }, 99],
    ['a count above the sum of all adds', counter, additions, { action: 'read' }, 2 ** CLIENTS],
    ['a negative count', counter, additions, { action: 'add-and-get', amount: 1 }, -1],
    ['a release by a client that never held the lock', lock, owned, { action: 'release', owner: 'z' }, true],
  ] as [string, Model, object[], object, unknown][])('%s', (_, model, inputs, last, output) => {
    const verdict = check(allAtOnce(inputs, last, output), model)
    expect(verdict.verdict).toBe('violated')
    expect(verdict.steps).toBeLessThan(10_000)
    expect(verdict.verdict === 'violated' && verdict.violations[0]!.operations).toContain(CLIENTS)
  })

  test('an odd number among even additions', () => {
    const even = many((number) => ({ action: 'add', amount: 2 * (number % 4) }))
    expect(check<CounterInput, unknown>(allAtOnce(even, { action: 'read' }, 7), counter)).toMatchObject({
      verdict: 'violated',
    })
  })

  test('a value written only by a compare-and-set that cannot succeed', () => {
    const history = allAtOnce<CasRegisterInput>(
      [...swaps, { action: 'cas', expected: 98, next: 99 }],
      { action: 'read' },
      99,
    )
    expect(check(history, casRegister)).toMatchObject({ verdict: 'violated' })
  })
})

describe('20 clients that compare and set', () => {
  test.each([5, 100, 1000])('get a definite verdict when one of 400 results is flipped: %i values', (values) => {
    const verdicts = [0, 1, 2, 3].map((seed) => check(swapping(diceOf(seed), values), casRegister).verdict)
    expect(verdicts).not.toContain('unknown')
    if (values === 1000) expect(verdicts).toEqual(['violated', 'violated', 'violated', 'violated'])
  })
})

/** A history of reads, writes and often successful compare-and-sets, with one result flipped. */
function swapping(dice: Dice, values: number): History<CasRegisterInput, unknown> {
  const clients = Array.from({ length: 20 }, (_, number) => ({ number, freeAtMs: dice(100) + number / 100 }))
  const calls = Array.from({ length: 400 }, (_, id) => {
    const client = clients.reduce((left, right) => (left.freeAtMs <= right.freeAtMs ? left : right))
    const invokedAtMs = client.freeAtMs
    const effectAtMs = invokedAtMs + 1 + dice(100_000) / 1000
    const returnedAtMs = effectAtMs + 1 + dice(100_000) / 1000
    client.freeAtMs = returnedAtMs + dice(10)
    return { id, process: `c${client.number}`, invokedAtMs, effectAtMs, returnedAtMs, kind: dice(3) }
  })
  let value: unknown = null
  const wrong = dice(400)
  const history = calls
    .sort((left, right) => left.effectAtMs - right.effectAtMs)
    .map(({ kind, id, process, invokedAtMs, returnedAtMs }, place): Operation<CasRegisterInput, unknown> => {
      const times = { id, process, invokedAtMs, returnedAtMs }
      if (kind === 0 && place !== wrong) return { ...times, input: { action: 'read' }, output: value, outcome: 'ok' }
      const next = dice(values)
      if (kind === 1 && place !== wrong) {
        value = next
        return { ...times, input: { action: 'write', value }, output: null, outcome: 'ok' }
      }
      const expected = dice(2) === 0 ? value : dice(values)
      const isSet = value === expected
      if (isSet) value = next
      const output = place === wrong ? !isSet : isSet
      return { ...times, input: { action: 'cas', expected, next }, output, outcome: 'ok' }
    })
  return history.sort((left, right) => left.invokedAtMs - right.invokedAtMs)
}
