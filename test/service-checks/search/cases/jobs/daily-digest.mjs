// Every replica mails a daily digest to all users. Fix: the replica that records the day first sends it.
export default {
  uses: ['pg', 'ext'],
  schema: `CREATE TABLE users (email text); INSERT INTO users VALUES ('b@example.com');
    CREATE TABLE digests (day date PRIMARY KEY); CREATE TABLE notes (id serial PRIMARY KEY)`,
  routes: ({ q, out, every, fixed }) => {
    void every(86_400_000, async () => {
      if (fixed && !(await q('INSERT INTO digests VALUES (now()) ON CONFLICT DO NOTHING RETURNING 1'))[0]) return
      for (const { email } of await q('SELECT email FROM users')) await out('POST', '/mail', { to: email })
    })
    void every(3_600_000, () => out('POST', '/metrics', { status: 'healthy' }))
    return { 'POST /notes': () => q('INSERT INTO notes DEFAULT VALUES') }
  },
  test: ({ post }) => ({ operations: { note: () => post('/notes') } }),
}
