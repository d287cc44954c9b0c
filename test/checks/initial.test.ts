import { describe, expect, test } from 'vitest'
import { subjects } from '../../checks/formats/subjects/subjects.ts'
import type { History, Operation } from '../../checks/history.ts'
import { startingAs } from '../../checks/initial.ts'
import { entriesOf } from '../../checks/linearizability/calls/entry.ts'
import { check } from '../../checks/linearizability/linearizable.ts'
import { casRegister } from '../../checks/models/cas-register.ts'
import { counter } from '../../checks/models/counter.ts'
import { kv } from '../../checks/models/kv.ts'
import { lock } from '../../checks/models/lock.ts'
import { multiRegister } from '../../checks/models/multi-register.ts'
import type { MultiRegisterInput, RegisterAccess } from '../../checks/models/multi-register.ts'
import { queue, stack } from '../../checks/models/queue.ts'
import { set } from '../../checks/models/set.ts'
import type { Model } from '../../checks/model.ts'
import { hasOrderRemembering } from './support/brute-force.ts'
import { diceOf, playedHistory, wildHistory } from './support/dice.ts'
import type { Play } from './support/dice.ts'
import * as plays from './support/repeated-plays.ts'

/** Builds a history of non-overlapping operations. */
function sequentialHistory(
  ...calls: readonly (readonly [input: object, output: unknown, outcome?: 'fail'])[]
): History {
  return calls.map(([input, output, outcome = 'ok' as const], id): Operation => ({
    id,
    process: 'c',
    input,
    output: outcome === 'ok' ? output : undefined,
    invokedAtMs: 10 * id,
    returnedAtMs: 10 * id + 5,
    outcome,
  }))
}

const checkAs = (model: string, history: History, initial?: unknown) =>
  subjects.find(({ name }) => name === model)!.judge(history, { initial })

const read = { action: 'read' }
const write = (value: unknown) => ({ action: 'write', value })

describe('the initial value of transactional registers', () => {
  const transaction = (...found: readonly (readonly [string, string, unknown])[]) => [found, found] as [object, unknown]
  const counters = sequentialHistory(
    transaction(['r', 'x', 0], ['r', 'y', 0]),
    transaction(['r', 'x', 0], ['w', 'x', 1]),
    transaction(['r', 'x', 1], ['r', 'y', 0]),
  )

  test('gives a pass only if it is given, and not if it is guessed', () => {
    expect(checkAs('rw-register', counters)).toMatchObject({ verdict: 'unknown', initial: 0 })
    expect(checkAs('rw-register', counters, 0).verdict).toBe('ok')
    expect(checkAs('rw-register', counters, 7).verdict).toBe('violated')
  })

  test.each([
    ['one unexplained value in a single register', transaction(['r', 'x', 6]), transaction(['w', 'x', 5])],
    ['different values in different registers', transaction(['r', 'x', 0], ['r', 'y', 1]), transaction(['w', 'x', 5])],
    ['a value first read after a write', transaction(['w', 'x', 5]), transaction(['r', 'x', 0])],
  ])('is not inferred from %s', (_, ...transactions) => {
    expect(checkAs('rw-register', sequentialHistory(...transactions)).verdict).toBe('violated')
  })
})

describe('the initial state', () => {
  test.each([
    ['register', 0, [read, 0], [write(5), null], [read, 5]],
    ['cas-register', '', [{ action: 'cas', expected: '', next: '19' }, true], [read, '19']],
    ['kv', 'old', [{ action: 'get', key: 'x' }, 'old'], [{ action: 'put', key: 'x', value: 'new' }, null]],
    ['dictionary', 7, [{ action: 'get', key: 'x' }, 7], [{ action: 'get', key: 'y' }, 7]],
    ['counter', 3, [read, 3], [{ action: 'increment' }, null], [read, 4]],
    ['set', [1, 2], [read, [1, 2]], [{ action: 'add', value: 3 }, null], [read, [1, 2, 3]]],
    ['queue', [8, 9], [{ action: 'dequeue' }, 8], [{ action: 'dequeue' }, 9], [{ action: 'dequeue' }, null]],
    ['stack', [9, 8], [{ action: 'pop' }, 8], [{ action: 'pop' }, 9], [{ action: 'pop' }, null]],
    ['lock', 'c1', [{ action: 'release', owner: 'c1' }, true], [{ action: 'acquire', owner: 'c2' }, true]],
  ] as [string, unknown, ...[object, unknown][]][])(
    'of a %s is no pass while it is only guessed from the first observation',
    (model, initial, ...calls) => {
      expect(checkAs(model, sequentialHistory(...calls))).toMatchObject({ verdict: 'unknown', initial })
      expect(checkAs(model, sequentialHistory(...calls), initial).verdict).toBe('ok')
    },
  )

  test.each([
    ['two reads that disagree', 'register', [read, 1], [read, 2]],
    ['a value first read after a write', 'register', [write(1), null], [read, 9]],
    ['a wrong count after an increment', 'counter', [{ action: 'increment' }, null], [read, 2]],
    ['an extra set member first read after an add', 'set', [{ action: 'add', value: 1 }, null], [read, [1, 99]]],
    [
      'a dequeued value that replaces the enqueued one',
      'queue',
      [{ action: 'enqueue', value: 1 }, null],
      [{ action: 'dequeue' }, 99],
    ],
    [
      'a duplicated append',
      'kv',
      [{ action: 'append', key: 'x', value: 'a' }, null],
      [{ action: 'get', key: 'x' }, 'aa'],
    ],
  ] as [string, string, ...[object, unknown][]][])('is not inferred from %s', (_, model, ...calls) => {
    expect(checkAs(model, sequentialHistory(...calls)).verdict).toBe('violated')
  })

  test('is not inferred from the value of a failed write, which is reported instead', () => {
    const verdict = checkAs('register', sequentialHistory([write(42), null, 'fail'], [read, 42]))
    const [violation] = verdict.verdict === 'violated' ? verdict.violations : []
    expect(violation).toMatchObject({ operations: [0, 1], summary: expect.stringContaining('recorded as failed') })
  })

  test.each(['put', 'append'])('does not disable the specialized string checkers for %s operations', (action) => {
    const get = { action: 'get', key: 'x' }
    const writes = Array.from({ length: 20 }, (_, at) => [{ action, key: 'x', value: `${at};` }, null] as const)
    const history = sequentialHistory([get, '0'], ...writes)
    // The general search needs one step per write, so it would exceed this budget.
    const { judge } = subjects.find(({ name }) => name === 'kv')!
    expect(judge(history, { budgetSteps: 5 })).toMatchObject({ verdict: 'unknown', initial: '0' })
    expect(judge(history, { budgetSteps: 5, initial: '0' }).verdict).toBe('ok')
  })

  test('is inferred as the one value that is consistent with the reads of every key', () => {
    const get = (key: string, found: string) => [{ action: 'get', key }, found] as const
    const [put, ...rest] = sequentialHistory(
      [{ action: 'put', key: 'x', value: 'new' }, null],
      get('x', 'new'),
      get('y', 'old'),
    )
    const history = [{ ...put!, process: 'd', returnedAtMs: 99 }, ...rest]
    expect(checkAs('kv', history)).toMatchObject({ verdict: 'unknown', initial: 'old' })
    expect(checkAs('kv', sequentialHistory(get('x', 'new'), get('y', 'old'))).verdict).toBe('violated')
  })

  describe('when the budget runs out on an inferred state', () => {
    const enqueue = (value: number) => [{ action: 'enqueue', value }, null] as const
    const dequeue = (value: number | null) => [{ action: 'dequeue' }, value] as const
    const rest = Array.from({ length: 100 }, (_, at) => [enqueue(100 + at), dequeue(100 + at)]).flat()
    const withFewSteps = (history: History) =>
      subjects.find(({ name }) => name === 'queue')!.judge(history, { budgetSteps: 50 })

    test('the verdict is unknown if that state could explain the history', () => {
      expect(withFewSteps(sequentialHistory(dequeue(8), ...rest))).toMatchObject({
        verdict: 'unknown',
        reason: expect.stringContaining('could not be checked from [8]'),
      })
    })

    test('a violation that the state cannot explain is still reported', () => {
      const history = sequentialHistory(enqueue(8), dequeue(8), ...rest, enqueue(1), enqueue(2), dequeue(2))
      const early = history.map((operation) => (operation.id === 1 ? { ...operation, invokedAtMs: 1 } : operation))
      expect(withFewSteps(early).verdict).toBe('violated')
    })
  })

  test('is enforced when given explicitly', () => {
    expect(checkAs('register', sequentialHistory([read, 0]), 1).verdict).toBe('violated')
  })
})

const accessing: Play<MultiRegisterInput, { readonly [register: string]: unknown }> = {
  model: multiRegister as Model,
  ask: (dice) => {
    const access = (): RegisterAccess => [dice(2) === 0 ? 'r' : 'w', 'xy'[dice(2)]!, dice(3)]
    return { action: 'txn', accesses: Array.from({ length: 1 + dice(2) }, access) }
  },
  answer: (registers, { accesses }) => {
    const after: { [register: string]: unknown } = { ...registers }
    return accesses.map(([action, register, value]: RegisterAccess) => {
      if (action === 'w') after[register] = value
      return [action, register, after[register] ?? null]
    })
  },
  anyAnswer: (dice, { accesses }) =>
    accesses.map(([action, register, value]: RegisterAccess) => [action, register, action === 'w' ? value : dice(3)]),
  swaps: () => false,
}

/** Set `PETREL_HISTORY_COUNT=100000` for a longer run. */
const COUNT = Number(process.env['PETREL_HISTORY_COUNT'] ?? 400)

test.each([
  ['registers', plays.registerOfFew, casRegister, [null, 1]],
  ['strings', plays.scribbling, kv, ['', 'a', 'ab']],
  ['counters', plays.counting, counter, [0, 2]],
  ['queues', plays.queueOfFew, queue, [[], [1, 2]]],
  ['stacks', plays.stackOfFew, stack, [[], [1, 2]]],
  ['sets', plays.setOfFew, set, [[], [1, 2]]],
  ['locks', plays.locking, lock, [null, 'a']],
  ['several registers', accessing, multiRegister, [{}, { x: 1 }]],
] as [string, Play<unknown>, Model, unknown[]][])(
  'agrees with brute force on small histories of %s with an initial state',
  (_, play, model, states) => {
    const tally = { ok: 0, violated: 0, unknown: 0 }
    for (let number = 0; number < COUNT; number++) {
      const dice = diceOf(number)
      const beginning = startingAs(model, states[dice(states.length)])
      const make = dice(3) === 0 ? wildHistory : playedHistory
      const made = make({ ...play, model: beginning }, dice, 1 + dice(7))
      // Mark some operations as failed, which means that they had no effect.
      const history = made.map((operation) =>
        dice(12) === 0 ? { ...operation, outcome: 'fail' as const, output: undefined } : operation,
      )
      const expected = hasOrderRemembering(entriesOf(history), beginning) ? 'ok' : 'violated'
      const { verdict } = check(history, beginning)
      if (verdict !== expected) throw new Error(`history ${number} is ${expected}, judged ${verdict}`)
      tally[verdict] += 1
    }
    expect(Math.min(tally.ok, tally.violated)).toBeGreaterThan(COUNT / 20)
  },
)
