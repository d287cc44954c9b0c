// A one-time login code is read, then deleted: two callers both get a signed token. Fix: DELETE ... RETURNING.
export default {
  schema: `CREATE TABLE codes (code text PRIMARY KEY, member text); INSERT INTO codes VALUES ('c1', 'm')`,
  routes: ({ q, fixed, fail }) => ({
    'POST /redeem': async ({ code }) => {
      const row =
        (
          await q(
            fixed ? 'DELETE FROM codes WHERE code=$1 RETURNING member' : 'SELECT member FROM codes WHERE code=$1',
            code,
          )
        )[0] ?? fail(401)
      if (!fixed) await q('DELETE FROM codes WHERE code=$1', code)
      return { token: `signed.${row.member}.${crypto.randomUUID()}` }
    },
  }),
  test: ({ post }) => ({ operations: { redeem: () => post('/redeem', { code: 'c1' }) } }),
}
