// The next free half hour from now: two callers get the same one. Fix: lock the calendar.
export default {
  schema: 'CREATE TABLE visits (id serial PRIMARY KEY, starts timestamptz)',
  routes: ({ tx, fixed }) => ({
    'POST /visits': () =>
      tx(async (q) => {
        if (fixed) await q('SELECT pg_advisory_xact_lock(1)')
        const [{ last }] = await q('SELECT max(starts) AS last FROM visits')
        await q(
          'INSERT INTO visits (starts) VALUES ($1)',
          new Date((Math.floor(Math.max(+last, Date.now()) / 1_800_000) + 1) * 1_800_000),
        )
      }),
  }),
  test: ({ post }) => ({ operations: { book: () => post('/visits') } }),
}
