// An editor saves the whole form that was loaded earlier, over a colleague's edit. Fix: a version number in the form.
export default {
  schema: 'CREATE TABLE posts (id serial PRIMARY KEY, headline text, body text, version int DEFAULT 0)',
  routes: ({ q, fixed, fail }) => ({
    'POST /posts': async ({ headline, body }) =>
      (await q('INSERT INTO posts (headline, body) VALUES ($1,$2) RETURNING *', headline, body))[0],
    'PUT /posts/:id': async ({ id, headline, body, version }) =>
      fixed
        ? ((
            await q(
              'UPDATE posts SET headline=$2, body=$3, version=version+1 WHERE id=$1 AND version=$4 RETURNING *',
              id,
              headline,
              body,
              version,
            )
          )[0] ?? fail(409))
        : (await q('UPDATE posts SET headline=$2, body=$3 WHERE id=$1 RETURNING *', id, headline, body))[0],
    'GET /posts/:id': async ({ id }) => (await q('SELECT * FROM posts WHERE id=$1', id))[0],
  }),
  test: ({ post, put, get, make, read }) => ({
    setup: () => make('/posts', { headline: 'h', body: 'b' }),
    operations: {
      create: () => post('/posts', { headline: 'h2', body: 'b2' }),
      edit: (form) => put(`/posts/${form.id}`, { ...form, headline: 'better' }),
      show: read(({ id }) => get(`/posts/${id}`)),
    },
  }),
  variants: {
    two: ({ put, get }) => {
      const edit =
        (change) =>
        async ({ id }) =>
          put(`/posts/${id}`, { ...(await (await get(`/posts/${id}`)).json()), ...change })
      return { operations: { editHeadline: edit({ headline: 'better' }), editBody: edit({ body: 'longer' }) } }
    },
  },
}
