// Optimistic locking: the server reads a version and answers 409 when its swap fails.
export default {
  schema: 'CREATE TABLE stock (id int PRIMARY KEY, units int, version int); INSERT INTO stock VALUES (1, 5, 1)',
  routes: ({ q, fail }) => ({
    'POST /stock/:id': async ({ id, change }) => {
      const [row] = await q('SELECT * FROM stock WHERE id=$1', id)
      return (
        (
          await q(
            'UPDATE stock SET units=$2, version=version+1 WHERE id=$1 AND version=$3 RETURNING *',
            id,
            row.units + change,
            row.version,
          )
        )[0] ?? fail(409)
      )
    },
  }),
  test: ({ post }) => ({
    operations: { sell: () => post('/stock/1', { change: -1 }), restock: () => post('/stock/1', { change: 10 }) },
  }),
}
