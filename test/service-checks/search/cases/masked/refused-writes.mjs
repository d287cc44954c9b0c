// The ledger row is written first, outside any transaction, even when the withdrawal is then refused. Fix: one transaction.
export default {
  schema:
    'CREATE TABLE accounts (id int PRIMARY KEY, balance int); INSERT INTO accounts VALUES (1, 100); CREATE TABLE ledger (id serial, amount int)',
  routes: ({ q, tx, fixed, fail }) => {
    const withdraw = async (q, amount) => {
      await q('INSERT INTO ledger (amount) VALUES ($1)', -amount)
      if (!(await q('UPDATE accounts SET balance=balance-$1 WHERE balance>=$1 RETURNING 1', amount))[0]) fail(402)
    }
    return { 'POST /withdrawals': ({ amount }) => (fixed ? tx((q) => withdraw(q, amount)) : withdraw(q, amount)) }
  },
  test: ({ post }) => ({ operations: { withdraw: () => post('/withdrawals', { amount: 60 }) } }),
  variants: { small: ({ post }) => ({ operations: { withdraw: () => post('/withdrawals', { amount: 10 }) } }) },
}
