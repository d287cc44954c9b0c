// An audit row with the old and the new value, a log of all requests with their duration, and a session that a logout ends.
export default {
  schema: `CREATE TABLE sessions (token text PRIMARY KEY, seen timestamptz); CREATE TABLE seats (id int PRIMARY KEY, holder text); INSERT INTO seats VALUES (1, NULL);
    CREATE TABLE audit (id serial, change jsonb, at timestamptz DEFAULT now()); CREATE TABLE requests (id uuid, status int, took_ms int, at text)`,
  routes: ({ q, tx, fail, log }) => {
    const logged =
      (work) =>
      async (input, { token }) => {
        const [beganMs, id] = [Date.now(), crypto.randomUUID()]
        const record = (status) =>
          q(
            'INSERT INTO requests VALUES ($1,$2,$3,$4)',
            id,
            status,
            Date.now() - beganMs,
            new Date().toUTCString(),
          ).catch(log)
        try {
          if (!(await q('UPDATE sessions SET seen = now() WHERE token = $1 RETURNING 1', token))[0]) fail(401)
          const body = await work(input, token)
          await record(200)
          return body
        } catch (error) {
          await record(error.status ?? 500)
          throw error
        }
      }
    return {
      'POST /login': async () =>
        (await q('INSERT INTO sessions VALUES ($1, now()) RETURNING token', crypto.randomUUID()))[0],
      'POST /logout': logged(
        async (_, token) => (await q('DELETE FROM sessions WHERE token = $1', token), { ok: true }),
      ),
      'GET /seat': logged(async () => (await q('SELECT holder FROM seats'))[0]),
      'PUT /seat': logged(({ holder }) =>
        tx(async (q) => {
          const [before] = await q('SELECT holder FROM seats FOR UPDATE')
          if (before.holder !== null) fail(409)
          await q('UPDATE seats SET holder = $1', holder)
          await q('INSERT INTO audit (change) VALUES ($1)', { before, after: { holder } })
        }),
      ),
    }
  },
  test: ({ post, put, get, make, read }) => ({
    setup: async () => ({ user: await make('/login'), other: await make('/login') }),
    operations: {
      take: ({ user }) => put('/seat', { holder: 'ann' }, user),
      show: read(({ user }) => get('/seat', undefined, user)),
      logout: ({ other }) => post('/logout', undefined, other),
    },
  }),
}
