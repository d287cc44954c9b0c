// A job adds up two balances in two statements. Money that moves in between is counted twice on the customer's statement.
export default {
  replicas: 1,
  schema: `CREATE TABLE accounts (id serial PRIMARY KEY, checking int, savings int, stated_total int)`,
  routes: ({ q, every }) => {
    void every(60_000, async () => {
      for (const { id, checking } of await q('SELECT id, checking FROM accounts WHERE stated_total IS NULL'))
        await q('UPDATE accounts SET stated_total = savings + $2 WHERE id = $1', id, checking)
    })
    return {
      'POST /accounts': () => q('INSERT INTO accounts (checking, savings) VALUES (700, 300)'),
      'POST /save': () => q('UPDATE accounts SET checking = checking - 100, savings = savings + 100'),
    }
  },
  test: ({ post, make }) => ({ setup: () => make('/accounts'), operations: { save: () => post('/save') } }),
}
