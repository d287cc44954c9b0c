// A PATCH loads the row and saves every column, as ORMs do. Fix: SELECT ... FOR UPDATE in a transaction.
export default {
  schema: 'CREATE TABLE sources (id serial PRIMARY KEY, name text, country text, draft bool DEFAULT true)',
  routes: ({ q, tx, fixed, fail }) => {
    const update = async (q, { id, ...change }) => {
      const row = {
        ...((await q(`SELECT * FROM sources WHERE id=$1 ${fixed ? 'FOR UPDATE' : ''}`, id))[0] ?? fail(404)),
        ...change,
      }
      await q('UPDATE sources SET name=$2, country=$3, draft=$4 WHERE id=$1', id, row.name, row.country, row.draft)
      return row
    }
    return {
      'POST /sources': async ({ name, country }) =>
        (await q('INSERT INTO sources (name, country) VALUES ($1,$2) RETURNING *', name, country))[0],
      'PATCH /sources/:id': (input) => (fixed ? tx((q) => update(q, input)) : update(q, input)),
      'GET /sources/:id': async ({ id }) => (await q('SELECT * FROM sources WHERE id=$1', id))[0] ?? fail(404),
    }
  },
  test: ({ post, patch, get, make, read }) => ({
    setup: () => make('/sources', { name: 'clinic', country: 'PT' }),
    operations: {
      create: () => post('/sources', { name: 'lab', country: 'ES' }),
      update: ({ id }) => patch(`/sources/${id}`, { name: 'hospital' }),
      show: read(({ id }) => get(`/sources/${id}`)),
    },
  }),
  variants: {
    two: ({ patch }, base) => ({
      operations: { ...base.operations, update2: ({ id }) => patch(`/sources/${id}`, { country: 'FR' }) },
    }),
  },
}
