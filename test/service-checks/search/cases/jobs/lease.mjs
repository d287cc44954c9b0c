// A job queue in SQL leases a job for 15 minutes, and then delivers it again. It archives old jobs. Fix: an idempotency key.
export default {
  uses: ['pg', 'ext'],
  replicas: 1,
  schema: `CREATE TABLE jobs (id serial PRIMARY KEY, state text DEFAULT 'created', attempts int DEFAULT 0, started_at timestamptz);
    CREATE TABLE archive (LIKE jobs)`,
  routes: ({ q }) => ({ 'POST /reminders': () => q('INSERT INTO jobs DEFAULT VALUES') }),
  worker: ({ every, q, out, fixed }) =>
    void every(15_000, async () => {
      await q(`WITH old AS (DELETE FROM jobs WHERE state = 'completed' AND started_at < now() - interval '12 hours' RETURNING *)
        INSERT INTO archive SELECT * FROM old`)
      for (const { id } of await q(
        `UPDATE jobs SET state = 'active', attempts = attempts + 1, started_at = now()
          WHERE state = 'created' OR (state = 'active' AND started_at < now() - interval '15 minutes') RETURNING id`,
      )) {
        await out('POST', '/mail', { to: 'b@example.com' }, fixed ? { 'idempotency-key': `mail-${id}` } : {})
        await q("UPDATE jobs SET state = 'completed' WHERE id = $1", id)
      }
    }),
  test: ({ post }) => ({ operations: { remind: () => post('/reminders') } }),
}
