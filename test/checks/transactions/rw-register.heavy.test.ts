import { describe, expect, test } from 'vitest'
import { listHistory } from '../../../bench/checks/transactions.ts'
import type { MicroOperation, TransactionHistory } from '../../../checks/transactions/history/transaction.ts'
import { becauseOf, inTurn, namesIn, registers, together } from './histories.ts'

/** The anomalies of transactions on registers, with the weakest levels that each rules out. */
const ANOMALIES = [
  ['G1a: an aborted write was read', together('read x 1', 'fail: write x 1'), ['G1a'], ['read-committed']],
  [
    'G1b: an intermediate write of a transaction was read',
    together('write x 1, write x 2', 'read x 1'),
    ['G1b'],
    ['read-committed'],
  ],
  [
    'G1c: two transactions read from each other',
    together('write x 1, read y 1', 'write y 1, read x 1'),
    ['G1c'],
    ['read-committed'],
  ],
  [
    'G-single: a reader saw only one of the two writes of a transaction',
    together('read x nil, read y 1', 'write y 1, write x 2'),
    ['G-single'],
    ['read-atomic', 'consistent-view', 'repeatable-read'],
  ],
  [
    'G-single: a version was read that its reader had seen overwritten',
    together('write y 1', 'read y 1, write x 1, write y 2', 'read x 1, read y 1'),
    ['G-single'],
    ['monotonic-atomic-view'],
  ],
  [
    'G-nonadjacent: two readers saw two writes in opposite orders, a long fork',
    together('write x 1', 'read x 1, read y nil', 'write y 1', 'read y 1, read x nil'),
    ['G-nonadjacent'],
    ['monotonic-snapshot-read', 'repeatable-read'],
  ],
  [
    'G2-item: two transactions overwrote what the other had read, write skew',
    together('read x nil, read y nil', 'read x nil, write y 2', 'read y nil, write x 2'),
    ['G2-item'],
    ['repeatable-read', 'update-serializable'],
  ],
  [
    'lost update: two transactions read the same version and wrote the register',
    together('read x nil, write x 1', 'read x nil, write x 2'),
    ['lost-update', 'G2-item'],
    ['cursor-stability', 'update-atomic'],
  ],
  [
    'internal: consecutive reads of one key returned different values',
    together('write x 1', 'write x 2', 'read x 1, read x 2'),
    ['internal'],
    ['read-atomic', 'consistent-view', 'repeatable-read'],
  ],
  [
    'internal: a transaction did not read what it had written',
    together('write x 1', 'read x 1, write x 2, read x 1'),
    ['internal'],
    ['read-uncommitted'],
  ],
  [
    'future read: a transaction read what it wrote later',
    together('read x 1, write x 1'),
    ['future-read'],
    ['read-uncommitted'],
  ],
  [
    'garbage read: the value was never written',
    together('read x nil', 'read x 7'),
    ['garbage-read'],
    ['read-uncommitted'],
  ],
] as const

describe('identifies register anomalies', () => {
  test.each(ANOMALIES)('%s', (_title, history, names, not) => {
    const verdict = registers(history)
    expect(verdict.verdict).toBe('violated')
    expect(namesIn(verdict)).toEqual(names)
    expect(verdict.not).toEqual(not)
  })
})

describe('with extra assumptions about each key', () => {
  test('G0: later reads show that two registers were written in opposite orders', () => {
    const history = inTurn('c0 write x 1, write y 2', 'c1 write x 2, write y 1', 'c0 read x 2', 'c1 read y 2')
    expect(namesIn(registers(history, { consistency: 'serializable' }))).not.toContain('G0')
    const verdict = registers(history, { assume: { sequentialKeys: true } })
    expect([namesIn(verdict)[0], verdict.not]).toEqual(['G0', ['read-uncommitted']])
  })

  test('cyclic versions: a process read a value that it had overwritten', () => {
    const history = inTurn('c0 write x 1', 'c0 write x 2', 'c0 read x 1')
    const verdict = registers(history, { assume: { sequentialKeys: true } })
    expect(namesIn(verdict)).toEqual(['cyclic-versions'])
    expect(verdict.anomalies[0]!.violations[0]!.because.at(-1)).toContain(
      'However by what a process read or wrote later, each',
    )
  })

  test('cyclic versions: a read returned an already overwritten value', () => {
    const history = inTurn('c0 write x 1', 'c1 read x nil', 'c2 read x 1')
    const verdict = registers(history, { assume: { linearizableKeys: true } })
    expect(namesIn(verdict)).toContain('cyclic-versions')
    const conclusion = verdict.anomalies.find(({ name }) => name === 'cyclic-versions')!.violations[0]!.because.at(-1)
    expect(conclusion).toContain('However by what was read or written once another had returned, each')
  })

  test('writesFollowReads can be turned off, but levels above read uncommitted still require it', () => {
    const history = together('write y 1', 'read y 1, write x 1, write y 2', 'read x 1, read y 1')
    const assume = { writesFollowReads: false }
    expect(namesIn(registers(history, { assume, consistency: 'read-uncommitted' }))).toEqual([])
    expect(namesIn(registers(history, { assume }))).toEqual(['no-order'])
  })
})

describe('the initial value of a register', () => {
  const counted = together('read x 0', 'read x 0, write x 1', 'read x 1')

  test('defaults to null, so any other unwritten value is a garbage read', () => {
    expect(namesIn(registers(counted))).toEqual(['garbage-read'])
    expect(becauseOf(registers(counted), 'garbage-read')).toEqual([
      'T1 read 0 in x',
      'However nobody wrote 0 there, and it began with null',
    ])
  })

  test('can be set with the initial option', () => {
    expect(registers(counted, { initial: 0 }).verdict).toBe('ok')
    expect(namesIn(registers(together('read x nil', 'write x 1'), { initial: 0 }))).toEqual(['garbage-read'])
  })
})

test('the reader of a version precedes the transaction that overwrote it', () => {
  const verdict = registers(together('read x nil, read y 1', 'write y 1, write x 2'))
  expect(becauseOf(verdict, 'G-single')).toEqual([
    'T1 < T2, because T1 read null in x, which T2 overwrote with 2',
    'However T2 < T1, because T1 read 1 in y, which T2 wrote: a contradiction',
  ])
})

/** A serial register history, derived from a list history by keeping the last element of each list. */
function registerHistory(count: number): TransactionHistory {
  const last = ([action, key, value]: MicroOperation): MicroOperation =>
    action === 'r' ? ['r', key, Array.isArray(value) ? (value.at(-1) as unknown) : value] : ['w', key, value]
  return listHistory(count).map((one) => ({ ...one, input: one.input.map(last), output: one.output!.map(last) }))
}

describe('long histories', () => {
  test('are fully decided when transactions are serial', () => {
    const verdict = registers(registerHistory(3_000))
    expect([verdict.verdict, verdict.mayHold]).toEqual(['ok', ['strict-serializable']])
  })

  test('fail read-atomic because of a single fractured read', () => {
    const history = registerHistory(3_000)
    const [first, second, third] = inTurn('a write p 1, write q 1', 'b write p 2, write q 2', 'c read p 1, read q 2')
    const late = (one: TransactionHistory[number], place: number) => {
      const atMs = history.at(-1)!.returnedAtMs + 10 * place
      return { ...one, id: history.length + place, invokedAtMs: atMs + 1, returnedAtMs: atMs + 5 }
    }
    const torn = [...history, late(first!, 0), late(second!, 1), late(third!, 2)]
    expect(registers(torn, { consistency: 'read-atomic' })).toMatchObject({
      verdict: 'violated',
      violations: [{ operations: [3_000, 3_001, 3_002] }],
    })
  })

  const others = Array.from({ length: 1_200 }, (_, key) => `write k${key} 1`)

  test('are fully decided when every transaction reads a snapshot', () => {
    const skew = together('read x nil, write y 1', 'read y nil, write x 1', ...others)
    const verdict = registers(skew, { consistency: 'snapshot-isolation' })
    expect([verdict.verdict, namesIn(verdict)]).toEqual(['ok', ['G2-item']])
  })

  const lostUpdate = ['read x nil, write x 1', 'read x nil, write x 2']
  const many = Array.from({ length: 2_500 }, (_, key) => `write k${key} 1`)

  test('are unknown until the budget allows an order of all transactions', () => {
    const lost = together(...lostUpdate, ...many)
    const verdict = registers(lost, { consistency: 'prefix' })
    expect([verdict.verdict, namesIn(verdict)]).toEqual(['unknown', ['lost-update', 'G2-item']])
    const budgetSteps = Number(/at least (\d+) steps/.exec((verdict as { reason: string }).reason)![1])
    expect(registers(lost, { consistency: 'prefix', budgetSteps }).verdict).toBe('ok')
  })

  test('never pass with an anomaly that no window contains', () => {
    const writes = ['write p 1, write q 1', 'write p 2, write q 2']
    const torn = together(...writes, ...many, 'read p 1, read q 2')
    expect(registers(torn, { consistency: 'read-atomic' }).verdict).toBe('unknown')
    expect(registers(torn, { consistency: 'read-atomic', budgetSteps: 1e9 }).verdict).toBe('violated')
  })

  test('are fully decided for read-committed', () => {
    const circle = ['write p 1, read q 1', ...many, 'write q 1, read p 1']
    expect(registers(together(...lostUpdate, ...many), { consistency: 'read-committed' }).verdict).toBe('ok')
    expect(registers(together(...circle), { consistency: 'read-committed' }).verdict).toBe('violated')
  })
})

describe('anomalies inferred from several observations', () => {
  const torn = together('write x 1, write y 1', 'write x 2, write y 2', 'read x 1, read y 2')

  test('no version order explains a read that mixes two transactions', () => {
    const verdict = registers(torn, { consistency: 'read-atomic' })
    expect([verdict.verdict, namesIn(verdict)]).toEqual(['violated', ['no-order']])
    expect(becauseOf(verdict, 'no-order')).toEqual([
      'T3 read the 1 of T1 in x, not the 2 of T2',
      'T3 read the 2 of T2 in y, not the 1 of T1',
      'However read-atomic requires that the writes of a transaction become visible atomically, ' +
        'and no order satisfies this: a contradiction',
    ])
    expect(registers(torn, { consistency: 'read-committed' }).verdict).toBe('ok')
  })

  test('a dependency path between two writers determines their version order', () => {
    const stale = together('write k 1, write m 1', 'read m 1, write k 2, write n 1', 'read n 1, read k 1')
    expect(becauseOf(registers(stale), 'G-single')).toEqual([
      'T1 < T2, because T2 read 1 in n, which T1 wrote',
      'However T2 < T1, because T2 read 1 in k, which T1 overwrote with 2: a contradiction',
    ])
  })

  test('session levels use process order without an explicit assumption', () => {
    const again = inTurn('a write x 1', 'a write x 2', 'a read x 1')
    expect(registers(again, { consistency: 'serializable' }).verdict).toBe('ok')
    const verdict = registers(again, { consistency: 'strong-session-serializable' })
    expect(becauseOf(verdict, 'no-order').slice(0, 3)).toEqual([
      'T3 read the 1 of T1 in x, not the 2 of T2',
      'T1 < T2, because process a invoked T2 after T1',
      'T2 < T3, because process a invoked T3 after T2',
    ])
  })
})
