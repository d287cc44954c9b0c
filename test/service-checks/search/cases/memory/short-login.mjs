// Correct code. A login lasts for four minutes, which is less than its trials need.
export default {
  schema: 'CREATE TABLE likes AS SELECT 0 AS n',
  routes: ({ q, fail }) => ({
    'POST /login': () => ({ until: Date.now() + 240_000 }),
    'POST /likes': async ({ by }, { until }) => {
      if (Number(until) < Date.now()) fail(401)
      await q('UPDATE likes SET n = n + $1', by)
    },
  }),
  worker: ({ every, q }) => void every(60_000, () => q('SELECT 1')),
  test: ({ post, make }) => ({
    setup: () => make('/login'),
    operations: { like: ({ until }) => post('/likes', { by: 1 }, { until }) },
  }),
}
