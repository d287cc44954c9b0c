// No operation creates this work: a daily job marks a due subscription as renewed, and then charges. Fix: the reverse.
export default {
  uses: ['pg', 'ext'],
  replicas: 1,
  schema: `CREATE TABLE subscriptions (id int PRIMARY KEY, renewed bool); INSERT INTO subscriptions VALUES (1, false);
    CREATE TABLE notes (id serial PRIMARY KEY)`,
  routes: ({ q }) => ({ 'POST /notes': () => q('INSERT INTO notes DEFAULT VALUES') }),
  worker: ({ every, q, out, fixed }) =>
    void every(86_400_000, async () => {
      for (const { id } of await q('SELECT id FROM subscriptions WHERE NOT renewed')) {
        const mark = () => q('UPDATE subscriptions SET renewed = true WHERE id = $1', id)
        if (!fixed) await mark()
        await out('POST', '/charges', { amount: 9 }, { 'idempotency-key': `renewal-${id}` })
        if (fixed) await mark()
      }
    }),
  test: ({ post }) => ({ operations: { note: () => post('/notes') } }),
}
