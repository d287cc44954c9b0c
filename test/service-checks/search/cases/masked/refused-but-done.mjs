// Every error becomes 402 "declined", even one that comes after the money has moved. Fix: 500 for unexpected errors.
export default {
  schema: 'CREATE TABLE accounts (id int PRIMARY KEY, balance int); INSERT INTO accounts VALUES (1, 100)',
  routes: ({ q, fixed, fail }) => ({
    'POST /pay': async () => {
      try {
        await q('UPDATE accounts SET balance=balance-10')
        return (await q('SELECT balance FROM accounts'))[0]
      } catch (error) {
        if (fixed) throw error
        fail(402, 'declined, nothing was charged')
      }
    },
  }),
  test: ({ post }) => ({ operations: { pay: () => post('/pay') } }),
}
