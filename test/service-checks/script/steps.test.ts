import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { sqlSteps } from '../../../stores/databases/sql/step-keys.ts'
import { postgresSteps } from '../../../stores/databases/postgres/steps.ts'
import { redisSteps } from '../../../stores/databases/redis/steps.ts'
import { httpStep, httpSteps } from '../../../sim/protocols/http-steps.ts'

// Tokens store these keys. If one changes, saved regressions no longer find their step.
test.each([
  ["INSERT INTO \"orders\" (id, note) VALUES (1, 'it''s'), (2, $1)", 'INSERT INTO orders', 'commit'],
  ['update t1 set n = -1.5 /* trace 7 */ where id in ($1, $2);', 'update t1 set n = ? where id in (?)', 'commit'],
  ["SELECT * FROM jobs WHERE kind = 'delete' FOR UPDATE", 'SELECT * FROM jobs WHERE kind = ? FOR UPDATE', 'read'],
  ['SELECT first_column, second_column, third_column FROM t', 'SELECT … FROM t', 'read'],
  ['SELECT add_job($$a$$)', 'SELECT add_job(?)', 'commit'],
])('the SQL statement %s is normalized to the step name %s', (sql, key, effect) => {
  expect(sqlSteps()(sql)).toMatchObject({ key, effect })
})

test.each([
  [
    'SELECT "?".id FROM pages "?" WHERE "?".id = 1',
    '0f1c2a9e_77b1_4000_8000_5d0a11c2e3f4',
    'b7e2d9aa_1c2d_4e5f_9a0b_1',
  ],
  ['select * from pages left join users as "?" on "?".id = pages.owner', 'qzvxk', 'hwmpa'],
  ['SELECT ?.n FROM (SELECT 1 AS n) AS ?', 'sub_17', 'sub_18'],
  ['UPDATE pages ? SET n = ?.n + 1', 'pages_8f3a2c', 'pages_09bb1e'],
])('%s and its commit are the same steps with any generated alias', (template, ...aliases) => {
  const [one, other] = aliases.map((alias) => ['BEGIN', template.replaceAll('?', alias), 'COMMIT'].map(sqlSteps()))
  expect(one!.map(({ key }) => key)).toEqual(other!.map(({ key }) => key))
  expect(one![1]).toMatchObject({ name: expect.stringContaining(aliases[0]), formerKey: one![1]!.name })
})

test.each([
  'SELECT p.id FROM pages p JOIN users AS t1 ON t1.id = p.owner',
  'SELECT * FROM order_lines OrderLine WHERE OrderLine.id = n',
  'SELECT * FROM jobs WHERE a IS DISTINCT FROM b FOR UPDATE SKIP LOCKED',
])('%s keeps its aliases', (sql) => {
  expect(sqlSteps()(sql).key).toBe(sql)
})

test('a commit is named after the first write of its transaction', () => {
  const steps = ['BEGIN', 'UPDATE a SET n = 1', 'DELETE FROM b', 'COMMIT', 'BEGIN', 'COMMIT'].map(sqlSteps())
  expect(steps.map(({ effect }) => effect)).toEqual(['read', 'write', 'write', 'commit', 'read', 'read'])
  expect(steps[3]).toMatchObject({ key: 'COMMIT (UPDATE a)', tables: ['a', 'b'] })
})

test.each(['17', 'o1', '6f1c2a9e-0000-4000-8000-000000000000', 'a@example.com', 'VxStGXRaZkjdHiBmyT'])(
  'the URL path segment %s is normalized to :id',
  (id) => {
    expect(httpStep('POST', `/v2/lineItems/${id}?a=b`).key).toBe('POST /v2/lineItems/:id')
  },
)

test('the first reply to pipelined Redis commands is matched to the first command', () => {
  const reader = redisSteps()
  reader.request(Buffer.from('*2\r\n$4\r\nINCR\r\n$3\r\na:1\r\n*2\r\n$3\r\nGET\r\n$1\r\nb\r\n'))
  expect(reader.response!(Buffer.from(':1\r\n'))).toMatchObject([{ request: { key: 'INCR a:*', effect: 'commit' } }])
})

test.each([
  [httpSteps, 'POST / HTTP/1.1\r\n'],
  [postgresSteps, '\0\0\0\x08\0\x03\0\0Q\0\0\0\x10'],
  [redisSteps, '*2\r\n$4\r\nEVAL\r\n'],
])('protocol reader %# never throws on arbitrary bytes', async (create, start) => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.constantFrom('request', 'response'), fc.uint8Array())), (writes) => {
      const reader = create()
      reader.request(Buffer.from(start))
      for (const [side, bytes] of writes) expect(reader[side]!(bytes)).toBeInstanceOf(Array)
    }),
  )
})
