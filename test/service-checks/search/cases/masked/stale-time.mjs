// Renaming saves the whole row, and so puts back the time of an earlier login. Fix: write only the name.
export default {
  schema: (_isFixed, { digits = 3 }) =>
    `CREATE TABLE users (id int PRIMARY KEY, name text, logins int, seen_at timestamptz(${digits}))`,
  routes: ({ q, fixed }) => ({
    'POST /users': () => q("INSERT INTO users VALUES (1, 'old', 0, now())"),
    'POST /logins': () => q('UPDATE users SET logins = logins + 1, seen_at = now() WHERE id = 1'),
    'POST /name': async () => {
      const [user] = await q('SELECT seen_at FROM users WHERE id = 1')
      if (fixed) await q("UPDATE users SET name = 'new' WHERE id = 1")
      else await q("UPDATE users SET name = 'new', seen_at = $1 WHERE id = 1", user.seen_at)
    },
  }),
  test: ({ post }) => ({
    setup: () => post('/users'),
    operations: { logIn: () => post('/logins'), rename: () => post('/name') },
  }),
}
