// A welcome mail is sent after the commit, and may be lost.
export default {
  uses: ['pg', 'ext'],
  schema: 'CREATE TABLE users (id serial PRIMARY KEY, email text UNIQUE)',
  routes: ({ q, out, fail, log }) => ({
    'POST /users': async ({ email }) => {
      const user =
        (await q('INSERT INTO users (email) VALUES ($1) ON CONFLICT DO NOTHING RETURNING *', email))[0] ?? fail(409)
      out('POST', '/mail', { to: email }).catch(log)
      return user
    },
  }),
  test: ({ post }) => ({ operations: { signUp: () => post('/users', { email: 'a@x.test' }) } }),
  variants: { hint: () => ({ ignore: ['ext/POST /mail'] }) },
}
