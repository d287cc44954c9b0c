// A reset token is checked and then spent, so two calls can use it. Fix: the deletion decides.
export default {
  schema:
    "CREATE TABLE users (id int PRIMARY KEY, secret text); INSERT INTO users VALUES (1, 'old'); CREATE TABLE tokens AS SELECT 1 AS id",
  routes: ({ q, fixed, fail }) => ({
    'POST /reset': async () => {
      if (!(await q('SELECT 1 FROM tokens'))[0]) fail(401)
      const changed = await q(
        `WITH used AS (DELETE FROM tokens RETURNING 1) UPDATE users SET secret = 'new' ${fixed ? 'WHERE EXISTS (SELECT FROM used)' : ''} RETURNING 1`,
      )
      if (changed.length === 0) fail(401)
    },
  }),
  test: ({ post }) => ({ operations: { reset: () => post('/reset') } }),
}
