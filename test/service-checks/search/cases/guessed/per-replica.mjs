// Each replica starts the provider's hourly payout run, which should happen once.
export default {
  uses: ['pg', 'ext'],
  schema: 'CREATE TABLE notes (id serial PRIMARY KEY)',
  routes: ({ q, out, every }) => {
    void every(3_600_000, () => out('POST', '/payouts', { all: true }))
    return { 'POST /notes': () => q('INSERT INTO notes DEFAULT VALUES') }
  },
  test: ({ post }) => ({ operations: { note: () => post('/notes') } }),
}
