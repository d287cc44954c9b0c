// A PATCH flips one entry of a packed list by reading and rewriting it. Fix: compare and swap, with 409 for the loser.
export default {
  uses: ['mysql'],
  schema: 'CREATE TABLE lists (id varchar(20) PRIMARY KEY, bits varchar(64), updated_at bigint)',
  routes: ({ q, fixed, fail }) => ({
    'PUT /lists/:id': ({ id }) =>
      q('INSERT INTO lists VALUES (?,?,?)', id, '00000000', Math.floor(Date.now() / 1000)).then(
        () => ({}),
        (e) => (e.errno === 1062 ? fail(409) : Promise.reject(e)),
      ),
    'PATCH /lists/:id': async ({ id, index, status }) => {
      const list = (await q('SELECT * FROM lists WHERE id=?', id))[0] ?? fail(404)
      const bits = [...list.bits].with(index, status).join('')
      const stamp = Math.max(Math.floor(Date.now() / 1000), list.updated_at + 1)
      const result = await q(
        `UPDATE lists SET bits=?, updated_at=? WHERE id=? ${fixed ? 'AND updated_at=?' : ''}`,
        bits,
        stamp,
        id,
        list.updated_at,
      )
      if (fixed && result.affectedRows === 0) fail(409)
    },
    'GET /lists/:id': async ({ id }) => (await q('SELECT bits FROM lists WHERE id=?', id))[0] ?? fail(404),
  }),
  test: ({ put, patch, get, read }) => ({
    setup: async () => void (await put('/lists/a')),
    operations: {
      publish: () => put('/lists/b'),
      revoke: () => patch('/lists/a', { index: 1, status: 1 }),
      show: read(() => get('/lists/a')),
    },
  }),
  variants: {
    two: ({ patch }, base) => ({
      operations: { ...base.operations, revoke2: () => patch('/lists/a', { index: 2, status: 1 }) },
    }),
  },
}
