import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { describeCommand } from '../../../stores/databases/mongodb/statement.ts'
import { describeSql } from '../../../stores/databases/sql/statement.ts'

test.each<[string, object]>([
  [
    'SELECT "public"."User"."id", a, b, c, d FROM "public"."User" WHERE ("public"."User"."email" = $1 AND 1=1) LIMIT $2',
    {
      verb: 'read',
      matches: ['email'],
      isLocking: false,
      text: "SELECT … FROM User WHERE (email = 'a' AND 1 = 1) LIMIT 7",
    },
  ],
  ['SELECT count(*) FROM seats WHERE show = $2 FOR UPDATE', { isAggregate: true, isLocking: true }],
  ['SELECT id FROM visits WHERE room = $2 AND ends > now()', { matches: undefined }],
  ['SELECT id FROM users WHERE email = $1 OR name = $1', { matches: undefined }],
  ['SELECT id FROM users WHERE email = $1 AND deleted_at IS NULL', { matches: ['email'], matchesNull: ['deleted_at'] }],
  ['SELECT id FROM users WHERE email = $1 AND deleted_at IS NOT NULL', { matches: undefined }],
  ['SELECT id FROM users WHERE role = CAST($1::text AS "Role") AND active = true', { matches: ['role', 'active'] }],
  ['SELECT 1 FROM a JOIN b ON a.id = b.id WHERE email = $1', { matches: undefined }],
  ['UPDATE t SET n = (t.n + $2), m = $2 WHERE id = 1 RETURNING *', { verb: 'update', overwrites: ['m'] }],
  ["INSERT INTO users (name, password) VALUES ($1, 'hunter22')", { verb: 'insert', text: 'INSERT INTO users …' }],
  ['INSERT INTO t VALUES (1) ON CONFLICT (id) DO UPDATE SET n = 1', { verb: 'other' }],
  ['WITH gone AS (DELETE FROM a) UPDATE b SET n = 1', { verb: 'other' }],
  ['ROLLBACK', { verb: 'rollback' }],
  ['ROLLBACK TO SAVEPOINT a', { verb: 'other' }],
])('describes %s', (sql, expected) => expect(describeSql(sql, 'postgres', ['a', '7'])).toMatchObject(expected))

test('describes any sequence of tokens without throwing', async () => {
  const words = 'select update insert set from where and = ( ) , . ; $1 ? "a" `b` \'c\' 1 t for returning'.split(' ')
  const anySql = fc.array(fc.constantFrom(...words)).map((parts) => parts.join(' '))
  await fc.assert(
    fc.property(
      anySql,
      fc.constantFrom('postgres', 'mysql'),
      (sql, dialect) => describeSql(sql, dialect, []).store === dialect,
    ),
    { seed: 1, numRuns: 500 },
  )
})

test.each<[string, object, object]>([
  ['find', { filter: { email: 'a' } }, { verb: 'read', matches: ['email'] }],
  ['find', { filter: { at: { $gt: 1 } } }, { matches: undefined }],
  ['update', { updates: [{ q: {}, u: { $set: { n: 1 }, $inc: { m: 1 } } }] }, { verb: 'update', overwrites: ['n'] }],
  ['update', { updates: [{ q: {}, u: {}, upsert: true }] }, { verb: 'other' }],
])('describes %s %j of MongoDB', (name, body, expected) => expect(describeCommand(name, body)).toMatchObject(expected))
