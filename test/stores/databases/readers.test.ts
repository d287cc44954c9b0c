import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import * as postgres from '../../../sim/protocols/postgres-messages.ts'
import { int32, message } from '../../../stores/databases/postgres/codec.ts'
import { rowMessage } from '../../../stores/databases/postgres/external/messages.ts'
import { summarize } from '../../../stores/databases/postgres/relay/messages.ts'
import { outlineSql } from '../../../stores/databases/sql/outline.ts'
import { SqliteText } from '../../../stores/databases/sqlite/text.ts'

test('a relayed row shows each value by its type, as in simulation', () => {
  const column = (name: string, oid: number) => [name, Buffer.alloc(7), int32(oid), Buffer.alloc(8)]
  const description = message('T', Buffer.of(0, 3), ...column('paid', 16), ...column('zip', 25), ...column('n', 23))
  const row = rowMessage(['t', '0123', '7'].map((text) => Buffer.from(text)))
  expect(summarize(Buffer.concat([description, row]))?.text).toBe('{ paid: true, zip: "0123", n: 7 }')
})

test("the readers of PostgreSQL's messages accept any bytes", async () => {
  const { readBindParameters, readCommandTag, readDataRow, readNotice, readRowDescription } = postgres
  const readers = [readBindParameters, readCommandTag, readDataRow, readNotice, readRowDescription]
  await fc.assert(fc.property(fc.uint8Array(), (body) => readers.every((read) => typeof read(body) === 'object')))
})

test.each([
  ["SELECT id FROM audit WHERE action = 'delete'", false],
  ['SELECT "update", has_lock FROM grants', false],
  ['/* on */ PRAGMA foreign_keys = ON;', false],
  ['PRAGMA foreign_keys = ON; DELETE FROM notes', true],
  ["INSERT OR IGNORE INTO notes VALUES ('a -- b')", true],
  ['CREATE TABLE notes (text)', true],
])('in SQLite, %s may write: %s', (sql, mayWrite) => {
  expect(new SqliteText(sql).mayWrite).toBe(mayWrite)
})

test("SQLite's parameters and conflict clauses are understood", () => {
  const query = new SqliteText("SELECT a FROM t WHERE a = :a AND b = @b AND c = $c AND d = ?4 AND e = ':e'")
  expect(query.describe().text).toBe("SELECT a FROM t WHERE a = ? AND b = ? AND c = ? AND d = ? AND e = ':e'")
  const insert = new SqliteText('INSERT OR IGNORE INTO log VALUES (1)')
  expect(insert.outline().tables).toEqual([{ name: 'log', isInsert: true }])
})

test('an insert that reads its own table does not only insert into it', () => {
  const { tables } = outlineSql('INSERT INTO log (n) VALUES ((SELECT count(*) FROM log))', 'postgres')
  expect(tables).toContainEqual({ name: 'log', isInsert: false })
})

test('any sequence of tokens has an outline', async () => {
  const token = fc.constantFrom(..."select insert or order by max count ( ) , ; * : ? $a t from limit '".split(' '))
  await fc.assert(
    fc.property(fc.array(token), (tokens) => Array.isArray(new SqliteText(tokens.join(' ')).outline().tables)),
  )
})
