// A balance in a second database of the same server loses updates. Fix: increment in SQL.
export default {
  schema: 'CREATE TABLE calls (id serial)',
  db: { migrate: '../cases/masked/second-database.migrate.mjs' },
  routes: ({ q, connect, fixed }) => {
    const billing = connect('billing')
    return {
      'POST /calls': async () => {
        if (fixed) await billing.query('UPDATE accounts SET balance=balance-1')
        else
          await billing.query('UPDATE accounts SET balance=$1', [
            (await billing.query('SELECT balance FROM accounts')).rows[0].balance - 1,
          ])
        await q('INSERT INTO calls DEFAULT VALUES')
      },
    }
  },
  test: ({ post }) => ({ operations: { call: () => post('/calls') } }),
}
