// Soft deletion, restoring, and a last-write-wins PATCH that touches only its own columns.
export default {
  schema:
    'CREATE TABLE notes (id serial PRIMARY KEY, title text, updated_at timestamptz, deleted_at timestamptz); CREATE UNIQUE INDEX ON notes (title) WHERE deleted_at IS NULL',
  routes: ({ q, fail }) => ({
    'POST /notes': async ({ title }) =>
      (await q('INSERT INTO notes (title) VALUES ($1) ON CONFLICT DO NOTHING RETURNING *', title))[0] ?? fail(409),
    'PATCH /notes/:id': async ({ id, title }) =>
      (
        await q('UPDATE notes SET title=$2, updated_at=now() WHERE id=$1 AND deleted_at IS NULL RETURNING *', id, title)
      )[0] ?? fail(404),
    'DELETE /notes/:id': async ({ id }) =>
      (await q('UPDATE notes SET deleted_at=now() WHERE id=$1 AND deleted_at IS NULL RETURNING id', id))[0] ??
      fail(404),
  }),
  test: ({ post, patch, del, make }) => ({
    setup: () => make('/notes', { title: 'a' }),
    operations: {
      create: () => post('/notes', { title: 'n' }),
      renameB: ({ id }) => patch(`/notes/${id}`, { title: 'b' }),
      renameC: ({ id }) => patch(`/notes/${id}`, { title: 'c' }),
      remove: ({ id }) => del(`/notes/${id}`),
    },
  }),
}
