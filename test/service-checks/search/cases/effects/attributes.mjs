// A PATCH reads all attributes, and replaces them in a later transaction. Fix: read them inside it, under a lock.
export default {
  schema:
    'CREATE TABLE entities (id uuid PRIMARY KEY, updated_at timestamptz DEFAULT now()); CREATE TABLE eav (entity uuid, attr text, value text, PRIMARY KEY (entity, attr))',
  routes: ({ q, tx, fixed, fail }) => {
    const load = async (q, id) => {
      if (!(await q('SELECT * FROM entities WHERE id=$1', id))[0]) fail(404)
      return Object.fromEntries(
        (await q('SELECT attr, value FROM eav WHERE entity=$1', id)).map((r) => [r.attr, r.value]),
      )
    }
    const insert = (q, id, data) =>
      q('INSERT INTO eav SELECT $1, key, value FROM jsonb_each_text($2)', id, JSON.stringify(data))
    return {
      'POST /entities': (data) =>
        tx(async (q) => {
          const id = crypto.randomUUID()
          await q('INSERT INTO entities VALUES ($1)', id)
          await insert(q, id, data)
          return { id }
        }),
      'PATCH /entities/:id': async ({ id, ...change }) => {
        let base = fixed ? undefined : await load(q, id)
        return tx(async (q) => {
          if (fixed) {
            await q('SELECT pg_advisory_xact_lock(hashtext($1))', id)
            base = await load(q, id)
          }
          const merged = { ...base, ...change }
          await q('UPDATE entities SET updated_at=now() WHERE id=$1', id)
          await q('DELETE FROM eav WHERE entity=$1', id)
          await insert(q, id, merged)
          return merged
        })
      },
    }
  },
  test: ({ patch, make }) => ({
    setup: () => make('/entities', { name: 'lead', city: 'Oslo' }),
    operations: { update: ({ id }) => patch(`/entities/${id}`, { name: 'customer' }) },
  }),
}
