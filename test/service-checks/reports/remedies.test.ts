import { describe, expect, test } from 'vitest'
import type { Cause, CauseRole, CauseStep, ContestedData } from '../../../service-checks/results/finding-cause.ts'
import type { Statement } from '../../../stores/contract/statements.ts'
import type { OperationFinding, Symptom } from '../../../service-checks/results/operation-results.ts'
import { laneLines, lanesOf } from '../../../service-checks/reports/operations/lanes.ts'
import { describeFixes } from '../../../service-checks/reports/operations/library-fixes.ts'
import { patternOf } from '../../../service-checks/reports/operations/patterns.ts'
import { remediesFor } from '../../../service-checks/reports/operations/remedies.ts'
import { fixOf } from '../../../service-checks/reports/operations/remedy-words.ts'
import { describeSql } from '../../../stores/databases/sql/statement.ts'

type Changes = Omit<Partial<CauseStep>, 'statement'> & { statement?: Partial<Statement> }

function step(role: CauseRole, verb: Statement['verb'], { statement, ...more }: Changes = {}): CauseStep {
  const names = { from: 'api', to: 'db', name: verb, text: verb, tables: ['orders'] }
  return {
    role,
    call: role === 'other write' ? 1 : 0,
    ...names,
    isCall: false,
    statement: { store: 'postgres', verb, ...statement },
    ...more,
  }
}

function call(role: CauseRole, more: Partial<CauseStep> = {}): CauseStep {
  return { ...step(role, 'other'), to: 'bank', name: 'POST /charges', isCall: true, statement: undefined, ...more }
}

const rows = (count: number) => ({ reply: { text: '', rows: count } })

function race(parts: { read?: Changes; other?: Changes; relying?: Changes; data?: Partial<ContestedData> }): Cause {
  const data = {
    table: 'orders',
    key: ['id'],
    columns: ['total'],
    nullColumns: [],
    counters: [],
    ownWrite: 'update' as const,
  }
  return {
    kind: 'stale read',
    steps: [
      step('stale read', 'read', { ...rows(1), ...parts.read }),
      step('other write', 'update', parts.other),
      step('relying write', 'update', parts.relying),
    ],
    data: { ...data, isWrittenBack: true, alsoIn: undefined, isRefusedSerially: false, ...parts.data },
  }
}

function kindsOf(
  cause: Cause,
  kind: Symptom['kind'] = 'no serial order',
  differences: OperationFinding['differences'] = [],
): string {
  return remediesFor({ cause, symptom: { kind } as Symptom, differences })
    .map((remedy) => (remedy.kind === 'row-lock' && !remedy.isOnRow ? 'shared lock' : remedy.kind))
    .join(', ')
}

const COUNTER = { data: { counters: ['total'] }, relying: { statement: { overwrites: ['total'] } } }
const INSERT = { statement: { verb: 'insert' } } as const
const INSERTS = {
  other: INSERT,
  relying: INSERT,
  data: { ownWrite: undefined, index: { columns: ['email'], where: [] } },
}
const LOOKUP = { ...rows(0), statement: { matches: ['email'] } }
const failing = (errorCode: string) => ({ ...INSERT, reply: { text: '', errorCode } })

describe('a stale read', () => {
  test.each<[string, Parameters<typeof race>[0], string]>([
    ['of a counter that is written back', COUNTER, 'atomic-update, row-lock'],
    ['of a counter that is already added to', { data: COUNTER.data }, 'row-lock, conditional-update'],
    ['of a counter among several rows', { ...COUNTER, read: rows(2) }, 'shared lock'],
    ['of a check that refuses a second call', { data: { isRefusedSerially: true } }, 'conditional-update, row-lock'],
    ['of a worker', { read: { call: undefined } }, 'conditional-update, row-lock'],
    ['of a row that the reader does not write', { data: { ownWrite: undefined } }, 'row-lock'],
    ['of a field of a JSON column', { data: { columns: ['data.step'] } }, 'row-lock'],
    ['of a time, which a driver may round', { data: { inexactColumns: ['total'] } }, 'row-lock'],
    ['of a count', { read: { statement: { isAggregate: true } } }, 'shared lock'],
    ['in MongoDB, which has no row locks', { read: { statement: { store: 'mongodb' } } }, 'conditional-update'],
    ['in Redis that is no counter', { read: { statement: { store: 'redis' } } }, ''],
    ['that only fills a cache', { relying: { to: 'cache' } }, ''],
    ['of an operation that writes nothing back', { data: { isWrittenBack: false } }, ''],
    ['that finds no row before an insert', { ...INSERTS, read: LOOKUP }, 'unique-constraint'],
    ['whose index a serial state violates', { ...INSERTS, read: LOOKUP, data: { ownWrite: undefined } }, 'shared lock'],
    [
      'of a status, before a rejected insert into another table',
      { relying: { ...failing('23505'), tables: ['results'] } },
      'row-lock',
    ],
    ['that ends in a deadlock', { relying: failing('40P01') }, 'lock-order'],
    ['that finds fewer rows than a limit', { ...INSERTS, read: { ...LOOKUP, ...rows(2) } }, 'shared lock'],
    ['that looks for an overlapping range', { ...INSERTS, read: rows(0) }, 'shared lock'],
    ['before an insert that a constraint rejects', { ...INSERTS, relying: failing('23505') }, 'unique-constraint'],
    ['before an insert that fails otherwise', { ...INSERTS, read: LOOKUP, relying: failing('40001') }, ''],
  ])('%s', (_, parts, kinds) => expect(kindsOf(race(parts))).toBe(kinds))

  test.each([
    [false, 'idempotency-key, row-lock'],
    [true, 'row-lock'],
  ])(
    'before a call to another system gets no conditional update (refused serially: %s)',
    (isRefusedSerially, kinds) => {
      const cause = race({ data: { isRefusedSerially } })
      const steps = [...cause.steps.slice(0, 2), call('relying write')]
      const extra = { table: 'bank/POST /charges', now: '{}', serial: undefined, isCall: true, isDuplicate: true }
      expect(kindsOf({ ...cause, steps }, 'no serial order', [extra])).toBe(kinds)
    },
  )

  test('has no remedy for a 500 whose reason is unknown', () => expect(kindsOf(race({}), 'server error')).toBe(''))
})

test.each<[string, Cause['kind'], CauseStep[], string]>([
  [
    'two writes to one database',
    'interrupted',
    [step('committed', 'insert'), step('missing', 'update')],
    'one-transaction',
  ],
  [
    'writes by two services',
    'interrupted',
    [step('committed', 'insert'), step('missing', 'update', { from: 'billing' })],
    'outbox',
  ],
  ['a write and a call', 'interrupted', [step('committed', 'insert'), call('missing')], 'outbox'],
  ['a call and a write', 'interrupted', [call('committed'), step('missing', 'update')], 'outbox'],
  ['two calls', 'interrupted', [call('committed'), call('missing')], ''],
  ['nothing committed', 'interrupted', [step('missing', 'update')], ''],
  [
    'work that a worker drops',
    'interrupted',
    [step('committed', 'insert'), step('missing', 'update', { call: undefined })],
    '',
  ],
  ['a repeated call', 'repeated', [call('committed'), call('repeated')], 'idempotency-key'],
  ['a repeated write', 'repeated', [step('committed', 'update'), step('repeated', 'update')], 'idempotency-key'],
  [
    'a write and its copy at a restart',
    'repeated',
    [step('committed', 'insert'), step('repeated', 'insert', { call: undefined })],
    '',
  ],
  ['a repeated command of Redis', 'repeated', [step('repeated', 'other', { statement: { store: 'redis' } })], ''],
])('a fault between %s', (_, kind, steps, kinds) => expect(kindsOf({ kind, steps } as Cause, 'half done')).toBe(kinds))

test.each([
  ['postgres', 'UPDATE "order" SET "unitsLeft" = "unitsLeft" + ? WHERE id = ?'],
  ['mysql', 'UPDATE `order` SET unitsLeft = unitsLeft + ? WHERE id = ?'],
] as const)('names are quoted as %s needs them', (store, code) => {
  const names = { table: 'order', key: ['id'], columns: ['unitsLeft'] }
  expect(fixOf({ kind: 'atomic-update', store, ...names, alsoIn: undefined }).code).toBe(code)
})

test('a condition on a column that was null does not compare with null', () => {
  const cause = race({ data: { columns: ['used_at'], nullColumns: ['used_at'], isRefusedSerially: true } })
  const [remedy] = remediesFor({ cause, symptom: { kind: 'both succeed' }, differences: [] })
  expect(fixOf(remedy!).code).toBe('UPDATE orders SET ... WHERE id = ? AND used_at IS NULL')
})

test('lanes show names in any script, escape control characters, and keep their rule straight', () => {
  const cause = race({ read: { text: 'SELECT * FROM 订单' }, other: { text: 'UPDATE \x1b[31m' } })
  const calls = [0, 1].map(() => ({ operation: 'pay', response: '200' }))
  const trial = {
    kind: 'race',
    operations: ['pay', 'pay'],
    calls,
    step: undefined,
    isOnTwoReplicas: false,
    edits: {},
  } as const
  const lines = laneLines(lanesOf({ cause, trial })!, 77, { colour: 0, unicode: true })
  expect(lines.join('\n')).toMatch(/FROM 订单 +│\n[^]*│ UPDATE \\x1b\[31m/)
  expect(new Set(lines.map((line) => line.replace('订单', '....').search(/[│┼]/)))).toEqual(new Set([38]))
})

const codeOf = (cause: Cause) =>
  fixOf(remediesFor({ cause, symptom: { kind: 'no serial order' }, differences: [] })[0]!).code

test.each([
  [['ends_at'], 'id = ? AND status = <as read>'],
  [['ends_at', 'status'], 'ends_at IS NOT DISTINCT FROM <as read>'],
])('a condition does not require null of %j, which another state may have filled', (nullColumns, code) => {
  expect(codeOf(race({ data: { columns: ['ends_at', 'status'], nullColumns, isRefusedSerially: true } }))).toContain(
    code,
  )
})

test('a debit subtracts', () => {
  const cause = race({ ...COUNTER, data: { counters: ['total'], debits: ['total'] } })
  expect(codeOf(cause)).toBe('UPDATE orders SET total = total - ? WHERE id = ?')
})

test('a list that is saved with its parent is locked at the parent', () => {
  const cause = race({ other: { statement: { verb: 'delete' } }, data: { parent: { table: 'users', key: ['id'] } } })
  expect(codeOf(cause)).toBe('SELECT ... FROM users WHERE id = ? FOR UPDATE')
})

test.each([
  ['postgres', "ON orders (owner) WHERE status = 'it''s open'"],
  ['mysql', "ON orders (owner, (IF(status = 'it''s open', 1, NULL)))"],
  ['mongodb', `partialFilterExpression: { status: "it's open" }`],
] as const)('an index for a lookup with a constant is partial in %s', (store, code) => {
  const where = [{ column: 'status', value: "it's open" }]
  expect(fixOf({ kind: 'unique-constraint', store, table: 'orders', columns: ['owner'], where }).code).toContain(code)
})

test.each<[string | undefined, Parameters<typeof race>[0]]>([
  ['lost update', COUNTER],
  ['check-then-act', { data: { isRefusedSerially: true } }],
  ['write skew', { data: { isRefusedSerially: true, writesOtherRows: true } }],
  ['duplicate insert', { ...INSERTS, read: LOOKUP }],
  ['write skew', { ...INSERTS, read: LOOKUP, data: { isRefusedSerially: true, writesOtherRows: true } }],
  ['deadlock', { relying: failing('40P01') }],
  [undefined, { relying: { statement: { overwrites: ['note'] } } }],
])('a race is named %s only if its steps show that', (name, parts) => {
  const differences = [{ table: 'orders', column: 'total', now: '1', serial: '2', isCall: false }]
  expect(patternOf({ cause: race(parts), differences })).toBe(name)
})

describe('the fixes for Knex', () => {
  function fixesOf(condition: string, parts: Parameters<typeof race>[0] = {}) {
    const statement = describeSql(`SELECT * FROM orders WHERE ${condition}`, 'postgres', [])
    const cause = race({ ...parts, read: { library: 'knex', statement, ...parts.read } })
    return describeFixes({
      cause,
      symptom: { kind: 'no serial order' },
      differences: [],
    } as unknown as OperationFinding)
  }

  test.each([
    ['id = 1', '{ id }', '{ id, total'],
    ['code = 7 AND deleted_at IS NULL', '{ code, deleted_at: null }', '{ id: row.id, total'],
  ])('use the values that the code has when it reads by %s', (condition, locked, updated) => {
    const [lock, update] = fixesOf(condition)
    expect(lock!.code).toContain(locked)
    expect(update!.code).toContain(updated)
  })

  test.each([
    ['(orders.id IN (1, 2))', 2, false, true],
    ['id = ANY($1)', 1, false, true],
    ['id = 1', 1, true, true],
    ["id = 1 AND state IN ('a', 'b')", 1, false, false],
  ])('describe a loop only if there is one: %s', (condition, count, repeatsWrite, hasLoop) => {
    const [fix] = fixesOf(condition, { ...COUNTER, read: rows(count), data: { ...COUNTER.data, repeatsWrite } })
    expect([fix!.kind, fix!.notes.join().includes('for each, sorted by id')]).toEqual(['atomic-update', hasLoop])
  })

  test.each([true, false])('have a savepoint only within a transaction: %s', (isWithinTransaction) => {
    const [fix] = fixesOf('id = 1', { other: INSERT, relying: failing('23505'), data: { isWithinTransaction } })
    expect(JSON.stringify(fix).includes("tx.raw('SAVEPOINT attempt')")).toBe(isWithinTransaction)
  })

  test("give way to Prisma's own error code", () => {
    const [fix] = fixesOf('id = 1', { read: { library: 'prisma' }, other: INSERT, relying: failing('23505') })
    expect(fix!.sentence).toContain("error.code === 'P2002'")
  })
})
