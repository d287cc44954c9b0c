// A row lock protects the balance, but the bonus is granted after its transaction has ended.
export default {
  schema: `CREATE TABLE accounts (id int PRIMARY KEY, balance int, deposits int); INSERT INTO accounts VALUES (1, 0, 0);
    CREATE TABLE bonuses (id serial PRIMARY KEY, account int)`,
  routes: ({ q, tx }) => ({
    'POST /deposit': async () => {
      await tx(async (t) => {
        const [{ balance }] = await t('SELECT balance FROM accounts WHERE id = 1 FOR UPDATE')
        await t('UPDATE accounts SET balance = $1 WHERE id = 1', balance + 5)
        await t('UPDATE accounts SET deposits = deposits + 1 WHERE id = 1')
      })
      if ((await q('SELECT FROM bonuses WHERE account = 1')).length === 0)
        await q('INSERT INTO bonuses (account) VALUES (1)')
    },
  }),
  test: ({ post }) => ({ operations: { deposit: () => post('/deposit') } }),
}
