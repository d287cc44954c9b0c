// "Book the next free half hour": two concurrent callers get the same slot. Fix: lock the calendar.
export default {
  schema: `CREATE TABLE visits (id serial PRIMARY KEY, who text, starts timestamptz); INSERT INTO visits (who, starts) VALUES ('x', '2031-03-03T09:00Z')`,
  routes: ({ tx, fixed }) => ({
    'POST /visits': ({ who }) =>
      tx(async (q) => {
        if (fixed) await q('SELECT pg_advisory_xact_lock(1)')
        const [{ next }] = await q(`SELECT max(starts) + interval '30 minutes' AS next FROM visits`)
        return (await q('INSERT INTO visits (who, starts) VALUES ($1,$2) RETURNING starts', who, next))[0]
      }),
  }),
  test: ({ post }) => ({ operations: { book: () => post('/visits', { who: 'a' }) } }),
  variants: { strict: () => ({ strict: ['visits.starts'] }) },
}
