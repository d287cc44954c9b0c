// A page and its total come from two statements, as with findAndCountAll. FIXED=1: keyset pages with a cursor.
export default {
  schema: `CREATE TABLE posts (id serial PRIMARY KEY, title text, created_at timestamptz DEFAULT now()); INSERT INTO posts (title) VALUES ('a'), ('b'), ('c')`,
  routes: ({ q, fixed }) => ({
    'POST /posts': async ({ title }) => (await q('INSERT INTO posts (title) VALUES ($1) RETURNING *', title))[0],
    'GET /posts': async () => {
      const items = await q('SELECT * FROM posts ORDER BY id DESC LIMIT 2')
      if (fixed)
        return { items, next: Buffer.from(JSON.stringify([items[0].created_at, items[0].id])).toString('base64url') }
      return { items, total: (await q('SELECT count(*)::int FROM posts'))[0].count }
    },
  }),
  test: ({ post, get, read }) => ({
    operations: { create: () => post('/posts', { title: 'new' }), list: read(() => get('/posts')) },
  }),
}
