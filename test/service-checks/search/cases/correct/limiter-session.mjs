// Middleware: a fixed-window rate limiter in Redis, and a session whose expiry slides in the database.
export default {
  uses: ['pg', 'redis'],
  schema: `CREATE TABLE sessions (token text PRIMARY KEY, expires_at timestamptz, last_seen timestamptz); CREATE TABLE likes (n int); INSERT INTO likes VALUES (0)`,
  routes: ({ q, redis, fail }) => ({
    'POST /login': async () =>
      (await q(`INSERT INTO sessions VALUES ($1, now() + interval '30 days') RETURNING token`, crypto.randomUUID()))[0],
    'POST /likes': async (_, { token }) => {
      const key = `rate:${token}:${Math.floor(Date.now() / 60000)}`
      if ((await redis.multi().incr(key).expire(key, 60).exec())[0][1] > 100) fail(429)
      if (
        !(
          await q(
            `UPDATE sessions SET expires_at=now() + interval '30 days', last_seen=now() WHERE token=$1 AND expires_at>now() RETURNING 1`,
            token,
          )
        )[0]
      )
        fail(401)
      await q('UPDATE likes SET n=n+1')
    },
  }),
  test: ({ post, make }) => ({
    setup: () => make('/login'),
    operations: { like: ({ token }) => post('/likes', {}, { token }) },
  }),
  variants: { hint: () => ({ ignore: ['sessions.last_seen'] }) },
}
