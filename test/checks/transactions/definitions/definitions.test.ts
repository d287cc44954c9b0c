import { describe, expect, test } from 'vitest'
import { ISOLATION_LEVELS } from '../../../../checks/transactions/levels/levels.ts'
import type { IsolationLevel } from '../../../../checks/transactions/levels/levels.ts'
import type { TransactionHistory, Workload } from '../../../../checks/transactions/history/transaction.ts'
import { inTurn, lists, registers, together } from '../histories.ts'
import { levelsOf } from './definitions.ts'

/**
 * Well-known histories from the literature, with the strongest levels that allow each and the weakest that forbid it.
 */
const KNOWN: readonly (readonly [
  string,
  TransactionHistory,
  Workload,
  allow: IsolationLevel[],
  forbid: IsolationLevel[],
])[] = [
  [
    'write skew is allowed by snapshot isolation but not by serializability',
    together('read x nil, append y 1', 'read y nil, append x 1'),
    'list-append',
    ['strong-snapshot-isolation'],
    ['repeatable-read', 'update-serializable'],
  ],
  [
    'a lost update is forbidden by cursor stability but not by prefix consistency',
    together('read x nil, write x 1', 'read x nil, write x 2'),
    'rw-register',
    ['prefix', 'monotonic-view', 'strong-read-committed'],
    ['cursor-stability', 'update-atomic'],
  ],
  [
    'a long fork is allowed by parallel snapshot isolation but not by snapshot isolation',
    together('write x 1', 'write y 1', 'read x 1, read y nil', 'read y 1, read x nil'),
    'rw-register',
    ['parallel-snapshot-isolation', 'update-serializable'],
    ['monotonic-snapshot-read', 'prefix', 'repeatable-read'],
  ],
  [
    'seeing one write of a transaction and then missing another violates monotonic atomic view',
    together('append x 1, append y 1', 'read x [1], read y nil'),
    'list-append',
    ['cursor-stability', 'strong-read-committed'],
    ['monotonic-atomic-view'],
  ],
  [
    'missing one write of a transaction and then seeing another satisfies monotonic view',
    together('append x 1, append y 1', 'read y nil, read x [1]'),
    'list-append',
    ['monotonic-view', 'monotonic-snapshot-read'],
    ['read-atomic', 'consistent-view'],
  ],
  [
    'mixing the values of two transactions that wrote the same keys violates read atomic',
    together('write x 1, write y 1', 'write x 2, write y 2', 'read x 1, read y 2'),
    'rw-register',
    ['monotonic-view', 'cursor-stability'],
    ['read-atomic', 'consistent-view'],
  ],
  [
    'seeing an effect without its cause violates causal consistency',
    together('write x 1', 'read x 1, write y 1', 'read y 1, read x nil'),
    'rw-register',
    ['read-atomic', 'monotonic-atomic-view'],
    ['causal', 'monotonic-view'],
  ],
  [
    'a stale read is allowed by levels without real-time order',
    inTurn('a write x 1', 'b read x nil'),
    'rw-register',
    ['strong-session-serializable'],
    ['strong-snapshot-isolation'],
  ],
  [
    'reading a value that the same process overwrote violates session snapshot isolation',
    inTurn('a write x 1', 'a write x 2', 'a read x 1'),
    'rw-register',
    ['serializable', 'strong-read-committed'],
    ['strong-session-snapshot-isolation'],
  ],
  [
    'reading a version overwritten by a dependency violates monotonic atomic view',
    together('write k 1, write m 1', 'read m 1, write k 2, write n 1', 'read n 1, read k 1'),
    'rw-register',
    ['strong-read-committed', 'cursor-stability'],
    ['monotonic-atomic-view'],
  ],
]

describe.each(KNOWN)('%s', (_title, history, workload, allow, forbid) => {
  test('according to the definitions', () => {
    const allowed = levelsOf(history, workload)
    expect([allow.filter((level) => !allowed.has(level)), forbid.filter((level) => allowed.has(level))]).toEqual([
      [],
      [],
    ])
  })

  test('according to the checker, at every level', () => {
    const check = workload === 'list-append' ? lists : registers
    const violated = ISOLATION_LEVELS.filter((consistency) => check(history, { consistency }).verdict === 'violated')
    const allowed = levelsOf(history, workload)
    expect(violated).toEqual(ISOLATION_LEVELS.filter((level) => !allowed.has(level)))
  })
})
