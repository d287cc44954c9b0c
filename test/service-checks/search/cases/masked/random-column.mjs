// A key-value table holds a counter, and also one random token. The counter loses updates. Fix: increment in SQL.
export default {
  schema: `CREATE TABLE meta (name text PRIMARY KEY, value text); INSERT INTO meta VALUES ('credits', '10'), ('api_key', 'none')`,
  routes: ({ q, fixed }) => ({
    'POST /spend': async () =>
      fixed
        ? q(`UPDATE meta SET value=value::int-1 WHERE name='credits'`)
        : q(
            `UPDATE meta SET value=$1 WHERE name='credits'`,
            (await q(`SELECT value FROM meta WHERE name='credits'`))[0].value - 1,
          ),
    'POST /rotate': () => q(`UPDATE meta SET value=$1 WHERE name='api_key'`, Math.random().toString(36).slice(2)),
  }),
  test: ({ post }) => ({ operations: { spend: () => post('/spend'), rotate: () => post('/rotate') } }),
  variants: {
    alone: ({ post }) => ({ operations: { spend: () => post('/spend') } }),
    strict: () => ({ strict: ['meta.value'] }),
  },
}
