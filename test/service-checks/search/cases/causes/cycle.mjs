// Two links close a cycle. Each call looks for a row that only the other inserts, so no unique index on the lookup helps.
export default {
  replicas: 1,
  schema: 'CREATE TABLE links (source int, target int, PRIMARY KEY (source, target))',
  routes: ({ q, fail }) => ({
    'POST /link': async ({ source, target }) => {
      const onward = await q('SELECT target FROM links WHERE source = $1', target)
      if (onward.some((link) => link.target === source)) fail(409)
      await q('INSERT INTO links (source, target) VALUES ($1, $2) ON CONFLICT DO NOTHING', source, target)
    },
  }),
  test: ({ post }) => ({
    deriveArguments: false,
    operations: {
      forth: () => post('/link', { source: 1, target: 2 }),
      back: () => post('/link', { source: 2, target: 1 }),
    },
  }),
}
