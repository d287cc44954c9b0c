// JOB names the job, SCHEDULER the library that runs it, and PATTERN when. FIXED=1 removes the job's bug.
import { createServer } from 'node:http'
import pg from 'pg'
import schedulers, { startBoss } from './schedulers.mjs'

const { JOB, SCHEDULER, PATTERN, FIXED } = process.env
const isFixed = FIXED === '1'
const log = (error) => console.error(error.message)
const pool = new pg.Pool({ connectionString: 'postgres://postgres@db/postgres' })
pool.on('error', log).on('connect', (client) => client.on('error', log))
const sql = async (statement, ...values) => (await pool.query(statement, values)).rows

async function mail(id) {
  const headers = isFixed ? { 'idempotency-key': `reminder-${id}` } : {}
  const response = await fetch('http://mail:3000/send', { method: 'POST', headers, body: '{"to":"b@example.com"}' })
  await response.text()
  if (!response.ok) throw new Error('the mail was refused')
}

async function remind(id) {
  await mail(id)
  await sql('UPDATE reminders SET sent = true WHERE id = $1', id)
}

const jobs = {
  // Sends, then records. Another replica or the next run sends again.
  async remind() {
    for (const { id } of await sql('SELECT id FROM reminders WHERE NOT sent')) await remind(id)
  },
  // Reads, then writes, and so expires an order that was paid in between.
  async sweep() {
    for (const { id } of await sql("SELECT id FROM orders WHERE state = 'open' AND due < now()"))
      await sql(`UPDATE orders SET state = 'expired' WHERE id = $1 ${isFixed ? "AND state = 'open'" : ''}`, id)
  },
}

const routes = {
  '/reminders': () => sql('INSERT INTO reminders DEFAULT VALUES RETURNING id'),
  '/orders': () => sql("INSERT INTO orders (state, due) VALUES ('open', now() + interval '15 minutes') RETURNING id"),
  '/pay': () => sql("UPDATE orders SET state = 'paid' WHERE state = 'open' RETURNING id"),
}

if (JOB === 'queue') {
  // A job whose worker dies stays active for 15 minutes, and is then delivered again.
  const boss = await startBoss('mail')
  await boss.work('mail', ([{ data }]) => mail(data.id))
  routes['/reminders'] = async () => [await boss.send('mail', { id: 1 }, { retryLimit: 3 })]
} else await schedulers[SCHEDULER](PATTERN, jobs[JOB])

createServer((request, response) =>
  routes[request.url]().then(
    (rows) => response.writeHead(rows.length > 0 ? 200 : 409).end(),
    () => response.writeHead(500).end(),
  ),
).listen(3000)
