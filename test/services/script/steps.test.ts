import fc from 'fast-check'
import { expect, test } from 'vitest'
import { sqlSteps } from '../../../servers/databases/sql/step-keys.ts'
import { postgresSteps } from '../../../servers/databases/postgres/steps.ts'
import { redisSteps } from '../../../servers/databases/redis/steps.ts'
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
])('protocol reader %# never throws on arbitrary bytes', (create, start) => {
  fc.assert(
    fc.property(fc.array(fc.tuple(fc.constantFrom('request', 'response'), fc.uint8Array())), (writes) => {
      const reader = create()
      reader.request(Buffer.from(start))
      for (const [side, bytes] of writes) expect(reader[side]!(bytes)).toBeInstanceOf(Array)
    }),
  )
})
