// A worker claims a job, works for 75 minutes and writes "completed" over "failed". Fix: only while it is running.
export default {
  replicas: 1,
  schema: `CREATE TABLE jobs (id serial PRIMARY KEY, status text DEFAULT 'sent')`,
  routes: ({ q, fail }) => ({
    'POST /jobs': async () => (await q('INSERT INTO jobs DEFAULT VALUES RETURNING id'))[0],
    'POST /jobs/:id/abandon': async ({ id }) =>
      void (
        (
          await q(
            "UPDATE jobs SET status='failed' WHERE id=$1 AND status NOT IN ('completed','failed') RETURNING 1",
            id,
          )
        )[0] ?? fail(409)
      ),
  }),
  worker: ({ every, q, sleep, fixed }) =>
    void every(60000, async () => {
      for (const { id } of await q("UPDATE jobs SET status='running' WHERE status='sent' RETURNING id")) {
        await sleep(75 * 60000)
        await q(`UPDATE jobs SET status='completed' WHERE id=$1 ${fixed ? "AND status='running'" : ''}`, id)
      }
    }),
  test: ({ make, post }) => ({
    setup: () => make('/jobs'),
    operations: { abandon: ({ id }) => post(`/jobs/${id}/abandon`) },
  }),
}
