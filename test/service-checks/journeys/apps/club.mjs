// Each route has a race that a double click does not show. FIXED=1 takes a lock around every request.
import { randomUUID } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import express from 'express'
import pg from 'pg'

const isFixed = process.env.FIXED === '1'
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL })
pool.on('error', () => {}).on('connect', (client) => client.on('error', () => {}))
const app = express().use(express.json())

/** `work` returns a status, a row, or nothing for a conflict. */
function route(path, work) {
  // oxlint-disable-next-line oxc/no-async-endpoint-handlers -- it catches every error
  app.post(path, async (request, response) => {
    let client
    try {
      client = await pool.connect()
      const sql = async (text, ...values) => (await client.query(text, values)).rows[0]
      await sql('BEGIN')
      if (isFixed) await sql('SELECT pg_advisory_xact_lock(1)')
      const token = request.get('authorization')
      const user = token && (await sql('SELECT owner FROM sessions WHERE token = $1', token)).owner
      const result = (await work({ ...request.body, ...request.params, sql, user })) ?? 409
      await sql('COMMIT')
      client.release()
      if (typeof result === 'number') response.sendStatus(result)
      else response.json(result)
    } catch (error) {
      client?.release(error)
      response.sendStatus(500)
    }
  })
}

route('/users', ({ sql, email, plan }) =>
  plan === 'free' ? sql('INSERT INTO users (email) VALUES ($1) ON CONFLICT DO NOTHING RETURNING id', email) : 400,
)
route('/login', async ({ sql, email, pin }) => {
  const user = await sql('SELECT id, misses FROM users WHERE email = $1', email)
  if (user === undefined) return 404
  if (pin === 1234) return sql('INSERT INTO sessions VALUES ($1, $2) RETURNING token', randomUUID(), user.id)
  await sql('UPDATE users SET misses = $2 WHERE id = $1', user.id, user.misses + 1)
  return 401
})
route('/events', ({ sql, user, seats }) =>
  sql('INSERT INTO events (owner, seats) VALUES ($1, $2) RETURNING id', user, seats),
)
route('/events/:id/guests', async ({ sql, id, user }) => {
  const { seats } = await sql('SELECT seats FROM events WHERE id = $1', id)
  const { count } = await sql('SELECT count(*)::int FROM guests WHERE event = $1', id)
  return count < seats ? sql('INSERT INTO guests VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING *', id, user) : 409
})
route('/events/:id/invoice', async ({ sql, id }) => {
  const { count } = await sql('SELECT count(*)::int FROM invoices')
  return sql('INSERT INTO invoices VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING *', id, count + 1)
})
let currentUser
route('/events/:id/notes', async ({ sql, id, user }) => {
  currentUser = user
  if (!(await sql('SELECT 1 FROM events WHERE id = $1 AND owner = $2', id, user))) return 403
  return sql('INSERT INTO notes VALUES ($1, $2) RETURNING event', id, currentUser)
})
route('/demotions', async ({ sql, user, target }) => {
  if (user === target || !(await sql('SELECT admin FROM users WHERE id = $1', user)).admin) return 403
  return sql('UPDATE users SET admin = false WHERE id = $1 RETURNING id', target)
})
route('/transfers', async ({ sql, from, to }) => {
  await sql('UPDATE users SET credit = credit - 5 WHERE email = $1', from)
  return sql('UPDATE users SET credit = credit + 5 WHERE email = $1 RETURNING id', to)
})
// As if it ignored a field that has been renamed.
app.post('/settings', (_, response) => response.json({}))

route('/pictures', async ({ sql }) => {
  await writeFile('/tmp/picture', 'picture')
  return sql('INSERT INTO notes VALUES (0, 0) RETURNING event')
})

// Correct: the second visit is refused with a redirect, and tidies up as a best effort.
app.post('/resign', async (_, response) => {
  const { rowCount } = await pool.query('UPDATE users SET admin = false WHERE admin')
  if (rowCount === 0) await pool.query('DELETE FROM users').catch(() => {})
  response.redirect(rowCount === 0 ? '/home?error=done' : '/home')
})

const server = app.listen(3000)
if (process.env.SOCKETS === '1') server.on('upgrade', (_, socket) => socket.destroy())
