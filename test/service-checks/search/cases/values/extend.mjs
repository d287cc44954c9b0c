// Setup starts a lease. Extending it by 15 minutes loses updates. Fix: add in SQL.
export default {
  schema: 'CREATE TABLE leases (id int PRIMARY KEY, until timestamptz)',
  routes: ({ q, fixed }) => ({
    'POST /start': () => q(`INSERT INTO leases VALUES (1, now() + interval '5 hours')`),
    'POST /extend': async () =>
      fixed
        ? q(`UPDATE leases SET until=until + interval '15 minutes'`)
        : q('UPDATE leases SET until=$1', new Date(+(await q('SELECT until FROM leases'))[0].until + 900_000)),
  }),
  test: ({ post }) => ({
    setup: async () => void (await post('/start')),
    operations: { extend: () => post('/extend') },
  }),
}
