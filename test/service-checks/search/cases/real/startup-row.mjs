// Each process creates a single settings row at start-up if there is none; two rows break /status. Fix: drop the row.
export default {
  schema:
    'CREATE TABLE server_info (id serial, server_id uuid); CREATE TABLE customers (id serial PRIMARY KEY, name text)',
  routes: async ({ q, fixed }) => {
    if (!fixed && !(await q('SELECT 1 FROM server_info'))[0])
      await q('INSERT INTO server_info (server_id) VALUES ($1)', crypto.randomUUID())
    return {
      'POST /customers': async ({ name }) =>
        (await q('INSERT INTO customers (name) VALUES ($1) RETURNING id', name))[0],
      'GET /status': async () => {
        if (fixed) return { version: 1 }
        const rows = await q('SELECT server_id FROM server_info')
        if (rows.length !== 1) throw new Error('more than one row')
        return { version: 1, ...rows[0] }
      },
    }
  },
  test: ({ post, get, read }) => ({
    operations: { create: () => post('/customers', { name: 'c' }), status: read(() => get('/status')) },
  }),
}
