// Small services with one bug each. A route is `/NAME/ARGUMENT/...`.
import { createServer } from 'node:http'
import pg from 'pg'

const ignore = () => {}
const poolOf = (max) =>
  new pg.Pool({ connectionString: 'postgres://postgres@db/postgres', max })
    .on('error', ignore)
    .on('connect', (client) => client.on('error', ignore))
const [pool, reports] = [poolOf(10), poolOf(5)]
const on =
  (db) =>
  async (text, ...values) =>
    (await db.query(text, values)).rows
const sql = on(pool)
const pad = async (count) => {
  for (let n = 0; n < count; n++) await sql('SELECT value FROM settings WHERE id = $1', 1)
}
const refuse = () => {
  throw Object.assign(new Error('refused'), { status: 409 })
}
async function transaction(work, level = 'READ COMMITTED') {
  const client = await pool.connect()
  try {
    await client.query(`BEGIN ISOLATION LEVEL ${level}`)
    const result = await work(on(client))
    await client.query('COMMIT')
    return (client.release(), result)
  } catch (error) {
    throw (client.release(true), error)
  }
}
const move = async (tx, from, to) => {
  const [{ balance }] = await tx('SELECT balance FROM accounts WHERE id = $1', from)
  if (balance < 10) refuse()
  await tx('UPDATE accounts SET balance = balance - 10 WHERE id = $1', from)
  await tx('UPDATE accounts SET balance = balance + 10 WHERE id = $1', to)
}
const memory = { prices: new Map(), left: 1 }

const routes = {
  // Phantoms. A unique key stops two equal calls, so only the pair shows the bug.
  range: (starts, ends) =>
    transaction(async (tx) => {
      if (
        (await tx('SELECT id FROM bookings WHERE room = $1 AND starts < $3 AND ends > $2', 'east', starts, ends))
          .length > 0
      )
        refuse()
      await tx('INSERT INTO bookings (room, starts, ends) VALUES ($1, $2, $3)', 'east', starts, ends)
    }),
  seat: (user) =>
    transaction(async (tx) => {
      const [{ count }] = await tx(
        'SELECT count(*) FROM seats s JOIN users u ON u.id = s.user_id WHERE u.team = $1',
        'red',
      )
      if (count >= 1) refuse()
      await tx('INSERT INTO seats VALUES ($1)', user)
    }),
  slot: (user) =>
    transaction(async (tx) => {
      if ((await tx('SELECT user_id FROM visits WHERE slot = $1', '10:00')).length > 0) refuse()
      await tx('INSERT INTO visits VALUES ($1, $2)', user, '10:00')
    }),
  // Write skew on different rows.
  leave: (id, other) =>
    transaction(async (tx) => {
      if (!(await tx('SELECT on_call FROM users WHERE id = $1', other))[0].on_call) refuse()
      await tx('UPDATE users SET on_call = false WHERE id = $1', id)
    }, 'REPEATABLE READ'),
  // The limit is read through a view, or checked by a trigger.
  spend: (id) =>
    transaction(async (tx) => {
      if ((await tx('SELECT total FROM team_funds WHERE team = $1', 'red'))[0].total < 150) refuse()
      await tx('UPDATE accounts SET balance = balance - 80 WHERE id = $1', id)
    }),
  enrol: (user) => transaction((tx) => tx('INSERT INTO enrolments VALUES ($1, $2)', user, 'maths')),
  // A trigger keeps a total, which the other route overwrites.
  entry: () => transaction((tx) => tx('INSERT INTO entries (account, amount) VALUES ($1, $2)', 1, 5)),
  interest: () =>
    transaction(async (tx) => {
      const [{ balance }] = await tx('SELECT balance FROM accounts WHERE id = $1', 1)
      await tx('UPDATE accounts SET balance = $2 WHERE id = $1', 1, balance * 2)
    }),
  // A cascade deletes a task that was just added, or changes a page between its two reads.
  close: (project) =>
    transaction(async (tx) => {
      if ((await tx('SELECT id FROM tasks WHERE project = $1 AND state = $2', project, 'open')).length > 0) refuse()
      await tx('DELETE FROM projects WHERE id = $1', project)
    }),
  task: (project) =>
    transaction(async (tx) => {
      if ((await tx('SELECT name FROM projects WHERE id = $1', project)).length === 0) refuse()
      await tx('INSERT INTO tasks (project, state) VALUES ($1, $2)', project, 'open')
    }),
  drop: (project) => sql('DELETE FROM projects WHERE id = $1', project).then(ignore),
  page: async (project) => ({
    ...(await sql('SELECT count(*) FROM tasks WHERE project = $1', project))[0],
    rows: await sql('SELECT state FROM tasks WHERE project = $1', project),
  }),
  // Opposite lock orders. `swallow` also takes the deadlock for success.
  transfer: (from, to) => pad(3 * from).then(() => transaction((tx) => move(tx, from, to))),
  swallow: (from, to) =>
    pad(3 * from)
      .then(() =>
        transaction((tx) => move(tx, from, to).catch((error) => error.code === '40P01' || Promise.reject(error))),
      )
      .then(ignore),
  // The second write is not awaited, so its failure ends the process.
  unawaited: () =>
    transaction(async (tx) => {
      await tx('UPDATE accounts SET balance = balance - 1 WHERE id = $1', 1)
      tx('INSERT INTO notes (body) VALUES ($1)', 'charged')
      await tx('UPDATE users SET on_call = false WHERE id = $1', 1)
    }),
  // A state that exists only during an operation is visible.
  rename: async () => {
    await sql('UPDATE users SET team = $2 WHERE id = $1', 1, 'none')
    await sql('UPDATE users SET team = $2, on_call = false WHERE id = $1', 1, 'red')
  },
  team: () => sql('SELECT team FROM users WHERE id = $1', 1),
  note: () => sql('INSERT INTO notes (body) VALUES ($1)', 'hello'),
  // Start-up pays every payout again: see the end of this file.
  payout: () =>
    transaction(async (tx) => {
      await tx('INSERT INTO payouts (account) VALUES ($1)', 1)
      await tx('UPDATE accounts SET balance = balance + 7 WHERE id = $1', 1)
    }),
  // An error leaks a connection of the main pool, or of a second one, unless RELEASE is set.
  async leak(which) {
    const client = await (which === 'main' ? pool : reports).connect()
    await client.query('INSERT INTO payouts (account) VALUES ($1)', [2]).catch((error) => {
      if (process.env.RELEASE) client.release(true)
      throw error
    })
    client.release()
  },
  // A failure leaves the table empty.
  async replace() {
    await sql('TRUNCATE rates')
    await sql('INSERT INTO rates VALUES ($1, $2)', 'new', 2)
  },
  // Two routes share a waiting time, which is a masked time of day. The unique key stops two equal calls.
  bonus: (user) =>
    transaction(async (tx) => {
      const [row] = await tx('SELECT * FROM cooldowns WHERE id = $1', 1)
      if (row.until > new Date()) refuse()
      await tx('INSERT INTO seats VALUES ($1)', user)
      await tx('UPDATE cooldowns SET until = $2 WHERE id = $1', 1, new Date(Date.now() + 600_000))
    }),
  prime: () => sql('INSERT INTO cooldowns VALUES (1, now())'),
  // Memory: a cache that is filled with an old price, and a quota that two unrelated routes share.
  async price() {
    if (!memory.prices.has('old'))
      memory.prices.set('old', (await sql('SELECT value FROM rates WHERE name = $1', 'old'))[0].value)
    return { price: memory.prices.get('old') }
  },
  reprice: () => sql('UPDATE rates SET value = 9 WHERE name = $1', 'old').finally(() => memory.prices.clear()),
  async quota(table) {
    if (memory.left < 1) refuse()
    await (table === 'seats'
      ? sql('INSERT INTO seats VALUES ($1)', 1)
      : sql('INSERT INTO visits VALUES ($1, $2)', 1, '10:00'))
    memory.left--
  },
}

if (process.env.RECOVER)
  await sql('UPDATE accounts SET balance = balance + 7 WHERE id IN (SELECT account FROM payouts)')
createServer(async (request, response) => {
  const [, name, ...values] = request.url.split('/')
  try {
    response.end(JSON.stringify((await routes[name](...values)) ?? {}))
  } catch (error) {
    response.writeHead(error.status ?? (/^(?:23|P0)/.test(error.code) ? 409 : 500)).end('{}')
  }
}).listen(3000)
