// A correct route and its test, for mocha and node:test. BUG=1 gives it a lost update.
import assert from 'node:assert/strict'
import { Hono } from 'hono'
import pg from 'pg'

const { after, it } = 'it' in globalThis ? globalThis : await import('node:test')
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL })
await pool.query('DROP TABLE IF EXISTS visits; CREATE TABLE visits AS SELECT 0 AS n')
const app: Hono = new Hono().post('/visits', async (context) => {
  const { rows } = await pool.query('SELECT n FROM visits')
  await pool.query(`UPDATE visits SET n = ${process.env.BUG === '1' ? rows[0].n : 'n'} + 1`)
  return context.json({})
})

after(() => pool.end())
it('counts', async () => assert.equal((await app.request('/visits', { method: 'POST' })).status, 200))
