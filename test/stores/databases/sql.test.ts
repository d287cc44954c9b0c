import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { passesSelfTest } from '../../../stores/databases/postgres/reports.ts'
import { Catalog, type Relation } from '../../../stores/databases/sql/catalog.ts'
import { SqlRequest } from '../../../stores/databases/sql/requests.ts'
import { type Dialect, tokenize } from '../../../stores/databases/sql/tokens.ts'
import { mayRead } from '../../../stores/contract/data-access.ts'
import { sized } from '../../support/extended.ts'

const table: Relation = {
  id: '1',
  schema: 'public',
  name: 't',
  table: 't',
  children: [],
  columns: ['a', 'b'].map((name) => ({ name, comparison: 'integer', default: 'null' })),
  uniqueKeys: [{ columns: ['a'], isComplete: true }],
  foreignKeys: [{ columns: ['b'], parent: '1', parentColumns: ['a'], onDelete: 'delete', onUpdate: 'update' }],
  triggers: [],
  policies: [],
  expressions: [],
}
const accessOf = (sql: string, dialect: Dialect) =>
  new SqlRequest(dialect, sql).access(new Catalog(dialect, [table], []))
const dialects = fc.constantFrom<Dialect>('postgres', 'mysql')

test.each<[Dialect, sql: string, texts: string]>([
  ['postgres', `SELECT /* a /* b */ ' */ 'it''s', "A""b" -- '`, `select|it's|,|A"b`],
  ['postgres', "$q$ $$ ' $q$ E'\\'' '\\' $12", " $$ ' |\\'|\\|11"],
  ['mysql', "1--1 -- '\n`a``b` # '\n'\\'' ? ?", "1|-|-|1|a`b|\\'|0|1"],
  ['mysql', '/*!50000 DROP */ 1st /* /* */ x', 'drop|1st|x'],
])('%s reads %j', (dialect, sql, texts) => {
  expect(tokenize(sql, dialect)!.map(({ text }) => text)).toEqual(texts.split('|'))
})

test.each(["SELECT 'a", 'SELECT (1', 'SELECT 1)', 'SELECT /*', `SELECT ${'('.repeat(9999)}`, 'FROBNICATE'])(
  'what cannot be parsed writes to everything: case %#',
  (sql) => {
    expect(accessOf(sql, 'postgres')).toMatchObject({ effect: 'commit', reads: 'all', writes: 'all' })
  },
)

test.each([
  ['SELECT 1', []],
  ['BEGIN WHILE i < 3 DO UPDATE t SET a = a + 1; END WHILE; END', ['t']],
  ["BEGIN SET @a = 'it's'; UPDATE t SET a = 1; SET @b = 'that's'; END", 'all'],
])('a call of the MySQL routine %s writes to %j', (body, writes) => {
  const catalog = new Catalog('mysql', [table], [{ name: 'p', body }])
  expect(new SqlRequest('mysql', 'CALL p()').access(catalog).writes).toEqual(writes)
})

test('any sequence of tokens gives an access in plain JSON', async () => {
  const vocabulary = `select insert into update delete set values from join using where and or in any between case end as on
    conflict do default truncate begin commit t t t a b = = , , . ; ( ) ( ) (a) (1,2) [ ' " \` -- /* */ /*! $1 $$ ? :: 1 'x' null é \0`
  const word = fc.oneof({ arbitrary: fc.constantFrom(...vocabulary.split(/\s+/)), weight: 30 }, fc.string())
  const start = fc.constantFrom('', 'SELECT * FROM t WHERE', 'UPDATE t SET', 'INSERT INTO t', 'DELETE FROM t')
  const property = fc.property(dialects, start, fc.array(word, { maxLength: 14 }), (dialect, first, rest) => {
    const access = accessOf([first, ...rest].join(' '), dialect)
    expect(JSON.parse(JSON.stringify(access))).toEqual(access)
  })
  await fc.assert(property, { numRuns: sized(500, 50_000) })
})

test('a row that satisfies a condition is never ruled out', async () => {
  type Row = Readonly<Record<'a' | 'b', number>>
  /** `rank` is how tightly its operator binds. */
  type Condition = { readonly sql: string; readonly rank: number; readonly holds: (row: Row) => boolean }
  const [column, value] = [fc.constantFrom('a', 'b'), fc.nat(2)]
  const inside = ({ sql, rank }: Condition, outer: number): string => (rank < outer ? `(${sql})` : sql)
  const { condition } = fc.letrec<{ condition: Condition }>((tie) => {
    const pair = fc.tuple(tie('condition'), tie('condition'))
    const leaf = fc.tuple(column, value, value, fc.nat(3)).map(([name, x, y, form]): Condition => {
      const sql = [
        `t.${name} = ${x}`,
        `${name} IN (${x}, ${y})`,
        `${name} NOT BETWEEN ${x} AND ${y}`,
        `${name} = ${x} + ${y}`,
      ][form]!
      const holds = ({ [name]: n }: Row) => [n === x, n === x || n === y, n < x || n > y, n === x + y][form]!
      return { sql, rank: 4, holds }
    })
    return {
      condition: fc.oneof(
        { maxDepth: 4 },
        leaf,
        pair.map(([p, q]) => ({
          sql: `${p.sql} OR ${q.sql}`,
          rank: 1,
          holds: (row: Row) => p.holds(row) || q.holds(row),
        })),
        pair.map(([p, q]) => ({
          sql: `${inside(p, 2)} AND ${inside(q, 2)}`,
          rank: 2,
          holds: (row: Row) => p.holds(row) && q.holds(row),
        })),
        pair.map(([p]) => ({ sql: `NOT ${inside(p, 3)}`, rank: 3, holds: (row: Row) => !p.holds(row) })),
        pair.map(([p]) => ({
          sql: `CASE WHEN ${p.sql} THEN false ELSE true END`,
          rank: 4,
          holds: (row: Row) => !p.holds(row),
        })),
      ),
    }
  })
  let ruledOut = 0
  const property = fc.property(
    dialects,
    condition,
    fc.record({ a: value, b: value }),
    (dialect, { sql, holds }, row) => {
      const isPossible = mayRead(accessOf(`SELECT * FROM t WHERE ${sql}`, dialect), 't', row)
      ruledOut += Number(!isPossible)
      return isPossible || !holds(row)
    },
  )
  await fc.assert(property, { numRuns: sized(1000, 50_000) })
  expect(ruledOut).toBeGreaterThan(20)
})

test.each([
  ['SELECT p.* FROM (SELECT * FROM t WHERE t.a = 1) AS p', false],
  ['WITH w AS (SELECT * FROM t WHERE a = 1) SELECT * FROM w', false],
  ['SELECT (SELECT count(*) FROM t) FROM t WHERE a = 1', true],
  ['SELECT * FROM t WHERE EXISTS (SELECT FROM t WHERE a = 1)', true],
  ['SELECT * FROM t x WHERE a = 1 AND EXISTS (SELECT FROM t y WHERE x.a = 1)', true],
  ['SELECT * FROM t WHERE a = 1 AND EXISTS (SELECT FROM t y WHERE t.a = 1)', true],
  ['SELECT * FROM (SELECT * FROM t LIMIT 1) p WHERE a = 1', true],
  ['SELECT * FROM (SELECT a FROM t WHERE a = 1 UNION SELECT a FROM t) p', true],
])('each subquery has its own conditions: %s may read the row 2: %s', (sql, expected) => {
  expect(mayRead(accessOf(sql, 'postgres'), 't', { a: 2, b: 2 })).toBe(expected)
})

test('a PostgreSQL server that reports nothing fails its self-test', () => {
  expect(passesSelfTest({ query: () => undefined, reports: [] })).toBe(false)
})

test.each([
  ['SELECT x.a FROM t AS x JOIN t y ON y.a = x.a WHERE x.a IN (1)', true],
  ['SELECT count(*) FROM t', true],
  ['SELECT "a" FROM public.t WHERE t.a = 1', true],
  ['SELECT * FROM t', false],
  ['SELECT x.* FROM t x', false],
  ['SELECT t FROM t', false],
  ['SELECT x::text FROM t x', false],
  ['SELECT row_to_json(x) FROM t x', false],
  ['SELECT c FROM t x (a, c)', false],
  ['SELECT a FROM t NATURAL JOIN t y', false],
  ['SELECT xmin FROM t', false],
  ['SELECT a FROM t FOR UPDATE', false],
  ['SELECT a FROM t ORDER BY b', false],
  ['UPDATE t SET a = 1', false],
])('%s is known not to use the column b: %s', (sql, expected) => {
  expect(accessOf(sql, 'postgres').rows!.every(({ names }) => names?.includes('b') === false)).toBe(expected)
})

test('a query under row security may use any column', () => {
  const catalog = new Catalog('postgres', [{ ...table, policies: ['b > 0'] }], [])
  expect(new SqlRequest('postgres', 'SELECT a FROM t').access(catalog).rows![0]!.names).toBeUndefined()
})
