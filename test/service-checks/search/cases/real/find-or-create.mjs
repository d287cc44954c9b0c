// Find, then insert: the loser of a race gets a unique violation and answers 500. Fix: catch it and try again.
export default {
  schema:
    'CREATE TABLE drafts (id serial PRIMARY KEY, uid text UNIQUE, data jsonb, updated_at timestamptz DEFAULT now())',
  routes: ({ q, fixed, fail }) => {
    const save = async ({ uid, data }) => {
      const [old] = await q('SELECT * FROM drafts WHERE uid=$1', uid)
      if (old) await q('UPDATE drafts SET data=$2, updated_at=now() WHERE id=$1', old.id, { ...old.data, ...data })
      else await q('INSERT INTO drafts (uid, data) VALUES ($1,$2)', uid, data)
    }
    return {
      'PUT /drafts/:uid': (input) =>
        save(input).catch((error) => (fixed && error.code === '23505' ? save(input) : Promise.reject(error))),
      'GET /drafts/:uid': async ({ uid }) => (await q('SELECT data FROM drafts WHERE uid=$1', uid))[0] ?? fail(404),
    }
  },
  test: ({ put, get, read }) => ({
    setup: async () => void (await put('/drafts/a', { data: { step: 1 } })),
    operations: {
      create: () => put('/drafts/b', { data: { step: 1 } }),
      update: () => put('/drafts/a', { data: { step: 2 } }),
      show: read(() => get('/drafts/a')),
    },
  }),
}
