import * as fc from 'fast-check'
import { afterEach, expect, test, vi } from 'vitest'
import { postgres, redis } from '../../../runner/testing/index.ts'
import { MessageQueue, simpleQuery } from '../../../stores/databases/postgres/external/messages.ts'
import { Names } from '../../../stores/databases/postgres/external/names.ts'
import { queryReader } from '../../../stores/databases/postgres/external/queries.ts'
import { originalPosition } from '../../../stores/databases/postgres/external/rewrite.ts'
import { bulk, encode, integer, list, valueDecoder } from '../../../stores/databases/redis/external/resp.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

afterEach(() => void vi.unstubAllEnvs())
const queryOf = queryReader(new Names('own', 'app'))

// Defining a database only parses its address. Nothing connects to these.
test.each([
  [postgres, 'postgres://user:hunter22@db.example'],
  [redis, 'redis://:hunter22@127.0.0.1.example'],
])('a server that is not on loopback needs consent (%#)', (define, server) => {
  expect(() => define({ server })).toThrow(/^(?!.*hunter22).*not a loopback address/)
  expect(() => define({ server: `x${server}` })).toThrow(/^(?!.*hunter22).*must be a/)
  expect(() => define({ server, allowRemoteServer: true })).not.toThrow()
  vi.stubEnv('PETREL_ALLOW_REMOTE_SERVER', '1')
  expect(() => define({ server })).not.toThrow()
})

test('without the native engine, the first error names all that is missing, and offers a running server', () => {
  const empty = temporaryFolder()
  vi.stubEnv('PATH', empty).stubEnv('PETREL_CACHE_DIR', empty)
  expect(postgres({ binaries: empty }).machine().database!.describe).toThrow(
    /PostgreSQL was not found.*C compiler.*PETREL_POSTGRES_SERVER/s,
  )
})

test.each([
  ['SELECT NOW (), "pg_catalog"."now"()', 'SELECT _petrel.now (), _petrel.now()'],
  ["SELECT'now'::date", 'SELECT _petrel.now()::date'],
  ["DO 'BEGIN EXECUTE ''SELECT now()''; END'", "DO 'BEGIN EXECUTE ''SELECT _petrel.now()''; END'"],
  [
    'GRANT ALL ON DATABASE shop TO app, "B", PUBLIC, CURRENT_USER',
    'GRANT ALL ON DATABASE "own_d_shop" TO "own", "own_r_B", PUBLIC, CURRENT_USER',
  ],
  ["SET LOCAL role = 'guest'", 'SET LOCAL role = "own_r_guest"'],
])('%s is rewritten', (sql, text) => expect(queryOf(sql).text).toBe(text))

test.each([
  `SELECT 'now()', $$now()$$, "current_date", app.now(), t.localtime, 1 AS localtime, age(a, b) /* /* */ now() */`,
  "UPDATE users SET role = 'admin', lock_timeout = 1 WHERE datname = 'x'",
  'INSERT INTO age (years) VALUES (1); ALTER TABLE t RENAME owner TO author',
  'CREATE FUNCTION uuidv7() RETURNS int RETURN 1',
  'CREATE SCHEMA s AUTHORIZATION current_user',
])('%s stays as it is', (sql) => expect(queryOf(sql).text).toBe(sql))

test('any SQL can be rewritten, and an error after the edits keeps its position', async () => {
  const pieces = `now ( ) . , ; ' " $$ do as set show role to grant create extension lock_timeout current_date 'now' :: date database`
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...pieces.split(' ')), { maxLength: 12 }), (words) => {
      const sql = `${words.join(' ')}; oops`
      const { text, edits } = queryOf(sql)
      expect(originalPosition(text.indexOf('oops') + 1, edits)).toBe(sql.indexOf('oops') + 1)
    }),
    { numRuns: 2000 },
  )
})

test('messages of both protocols survive any split', async () => {
  await fc.assert(
    fc.property(fc.uint8Array(), fc.nat(40), (data, at) => {
      const text = Buffer.from(data).toString('latin1')
      const halves = (bytes: Buffer): Buffer[] => [bytes.subarray(0, at), bytes.subarray(at)]
      const [value, decoder, queue] = [list([bulk(text), list([integer(-1)])]), valueDecoder(), new MessageQueue()]
      expect(
        halves(Buffer.from(encode(value), 'latin1')).flatMap((half) => decoder.push('server', half)),
      ).toMatchObject([value])
      for (const half of halves(Buffer.concat([simpleQuery(text), simpleQuery('')]))) queue.push(half)
      expect([queue.shift(), queue.shift(), queue.shift()]).toEqual([simpleQuery(text), simpleQuery(''), undefined])
    }),
  )
})
