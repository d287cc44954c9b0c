// Two updates can reach the other system in another order than the database. Fix: send them while holding the row.
export default {
  uses: ['pg', 'ext'],
  schema: 'CREATE TABLE accounts (id int PRIMARY KEY, credits int); INSERT INTO accounts VALUES (1, 0)',
  routes: ({ q, tx, out, fixed }) => {
    const add = async (query) =>
      out('PUT', '/balance', (await query('UPDATE accounts SET credits = credits + 10 RETURNING credits'))[0])
    return { 'POST /credits': () => (fixed ? tx(add) : add(q)) }
  },
  test: ({ post }) => ({ operations: { sync: () => post('/credits') }, known: ['half done: sync'] }),
}
