// Four inserts without a transaction; a second call sees the user and skips the rest. Fix: one transaction that repairs.
export default {
  schema: (
    fixed,
  ) => `CREATE TABLE users (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), email text UNIQUE, active bool DEFAULT false);
    CREATE TABLE spaces (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), slug text UNIQUE);
    CREATE TABLE members (space uuid, member uuid ${fixed ? ', UNIQUE (space, member)' : ''}); CREATE TABLE links (token text, member uuid, used bool DEFAULT false)`,
  routes: ({ q, tx, fixed, fail }) => {
    const provision = async (q, email, slug) => {
      let [user] = await q('SELECT id FROM users WHERE email=$1', email)
      if (!user || fixed) {
        user ??= (await q('INSERT INTO users (email) VALUES ($1) RETURNING id', email))[0]
        const space =
          (await q('SELECT id FROM spaces WHERE slug=$1', slug))[0] ??
          (await q('INSERT INTO spaces (slug) VALUES ($1) RETURNING id', slug))[0]
        await q('INSERT INTO members VALUES ($1,$2) ON CONFLICT DO NOTHING', space.id, user.id)
      }
      return (await q('INSERT INTO links VALUES ($1,$2) RETURNING token', crypto.randomUUID(), user.id))[0]
    }
    return {
      'POST /provision': ({ email, slug }) =>
        fixed ? tx((q) => provision(q, email, slug)) : provision(q, email, slug),
      'POST /finish': ({ token }) =>
        tx(async (q) => {
          const link =
            (await q('UPDATE links SET used=true WHERE token=$1 AND NOT used RETURNING member', token))[0] ?? fail(410)
          await q('UPDATE users SET active=true WHERE id=$1', link.member)
        }),
    }
  },
  test: ({ post, make }) => ({
    setup: () => make('/provision', { email: 'a@x.test', slug: 'a' }),
    operations: {
      provision: () => post('/provision', { email: 'b@x.test', slug: 'b' }),
      finish: ({ token }) => post('/finish', { token }),
    },
  }),
}
