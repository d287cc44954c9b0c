// A worker checks that a run is queued, then marks it as running over a cancellation. Fix: the setter looks again.
const setStatus = async ({ q, fixed }, id, status) => {
  const [run] = await q('SELECT * FROM runs WHERE id=$1', id)
  if (fixed && status === 'running' && ['cancelled', 'completed'].includes(run.status)) return run.status
  await q('UPDATE runs SET status=$2, changed_at=now() WHERE id=$1', id, status)
  return status
}
export default {
  schema: `CREATE TABLE runs (id serial PRIMARY KEY, status text DEFAULT 'queued', changed_at timestamptz); CREATE TABLE results (run int PRIMARY KEY, score int)`,
  routes: (h) => ({
    'POST /runs': async () => (await h.q('INSERT INTO runs DEFAULT VALUES RETURNING id'))[0],
    'POST /runs/:id/cancel': async ({ id }) => {
      if (
        !(
          await h.q(
            `UPDATE runs SET status='cancelled', changed_at=now() WHERE id=$1 AND status IN ('queued','running') RETURNING 1`,
            id,
          )
        )[0]
      )
        h.fail(409)
    },
    'GET /runs/:id': async ({ id }) => (await h.q('SELECT status FROM runs WHERE id=$1', id))[0],
  }),
  worker: (h) =>
    void h.every(5000, async () => {
      for (const { id } of await h.q(`SELECT id FROM runs WHERE status IN ('queued','running') ORDER BY id`)) {
        if ((await setStatus(h, id, 'running')) !== 'running') continue
        await h.sleep(2000)
        await h.q(
          `WITH done AS (UPDATE runs SET status='completed' WHERE id=$1 AND status='running' RETURNING id) INSERT INTO results SELECT id, 7 FROM done`,
          id,
        )
      }
    }),
  test: ({ post, get, make, read }) => ({
    setup: () => make('/runs'),
    operations: {
      start: () => post('/runs'),
      cancel: ({ id }) => post(`/runs/${id}/cancel`),
      show: read(({ id }) => get(`/runs/${id}`)),
    },
  }),
  variants: {
    both: ({ post, make }) => ({
      operations: { startAndCancel: async () => post(`/runs/${(await make('/runs')).id}/cancel`) },
    }),
  },
}
