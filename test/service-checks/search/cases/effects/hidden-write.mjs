// A SELECT deposits money through a function, and is retried after a lost reply. Fix: no retry.
export default {
  schema: `CREATE TABLE accounts AS SELECT 0 AS balance;
    CREATE FUNCTION deposit(n int) RETURNS TABLE (balance int) LANGUAGE sql AS 'UPDATE accounts SET balance = accounts.balance + n RETURNING accounts.balance'`,
  routes: ({ q, fixed }) => {
    const deposit = () => q('SELECT balance FROM deposit(10)')
    return { 'POST /deposits': () => (fixed ? deposit() : deposit().catch(deposit)) }
  },
  test: ({ post }) => ({ operations: { deposit: () => post('/deposits') } }),
}
