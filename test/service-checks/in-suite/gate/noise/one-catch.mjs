import assert from 'node:assert/strict'
import { test } from 'node:test'
import { database, serve } from './kit.mjs'

const tables = ['apples', 'pears', 'plums']
const db = await database(
  'one_catch',
  tables.map((table) => `CREATE TABLE ${table} (id serial PRIMARY KEY, n int)`).join(';'),
)
// Each route is atomic. Any error gives 400, so a COMMIT whose reply is lost is reported as a refusal.
const add =
  (table) =>
  async ({ n }) => {
    const client = await db.connect()
    try {
      await client.query('BEGIN')
      await client.query(`INSERT INTO ${table} (n) VALUES ($1)`, [n])
      await client.query('COMMIT')
      return [201]
    } catch {
      await client.query('ROLLBACK')
      return [400]
    } finally {
      client.release()
    }
  }
const send = await serve(Object.fromEntries(tables.map((table) => [`POST /${table}`, add(table)])))

for (const table of tables) test(table, async () => assert.equal(await send('POST', `/${table}`, { n: 3 }), 201))
