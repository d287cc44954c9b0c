// A job charges every account by the minute, so the balance changes while idle. A top-up loses updates. Fix: add in SQL.
export default {
  schema:
    'CREATE TABLE accounts (id int PRIMARY KEY, balance int); INSERT INTO accounts VALUES (1, 9000); CREATE TABLE topups (id serial, amount int)',
  routes: ({ tx, fixed }) => ({
    'POST /topups': ({ amount }) =>
      tx(async (q) => {
        const [{ balance }] = await q(`SELECT balance FROM accounts ${fixed ? 'FOR UPDATE' : ''}`)
        await q('INSERT INTO topups (amount) VALUES ($1)', amount)
        await q('UPDATE accounts SET balance=$1', balance + amount)
      }),
  }),
  worker: ({ every, q }) => void every(60000, () => q('UPDATE accounts SET balance=balance-1')),
  test: ({ post }) => ({ operations: { topUp: () => post('/topups', { amount: 500 }) } }),
}
