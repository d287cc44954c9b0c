// Every replica runs the schedule, so each grants the bonus. Fix: the job locks the rows that it reads.
export default {
  schema: `CREATE TABLE signups (id serial PRIMARY KEY, granted bool DEFAULT false);
    CREATE TABLE bonuses (id serial PRIMARY KEY, signup int, amount int)`,
  routes: ({ q, tx, log, fixed }) => {
    const grant = () =>
      tx(async (q) => {
        for (const { id } of await q(`SELECT id FROM signups WHERE NOT granted ${fixed ? 'FOR UPDATE' : ''}`)) {
          await q('INSERT INTO bonuses (signup, amount) VALUES ($1, 10)', id)
          await q('UPDATE signups SET granted = true WHERE id = $1', id)
        }
      })
    const atNextMinute = () => setTimeout(() => grant().catch(log).then(atNextMinute), 60_000 - (Date.now() % 60_000))
    atNextMinute()
    return { 'POST /signups': () => q('INSERT INTO signups DEFAULT VALUES') }
  },
  test: ({ post }) => ({ operations: { signUp: () => post('/signups') } }),
}
