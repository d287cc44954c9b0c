// Stays with other keys overlap, which only a constraint notices. A stay is written in two steps, and is too long in between.
export default {
  schema: 'CREATE TABLE stays (id int PRIMARY KEY, nights int4range, EXCLUDE USING gist (nights WITH &&))',
  routes: ({ q, fail }) => ({
    'POST /stays/:id': async ({ id }) => {
      if (
        !(
          await q('INSERT INTO stays VALUES ($1, int4range($1, $1 + 5)) ON CONFLICT (id) DO NOTHING RETURNING 1', id)
        )[0]
      )
        fail(409)
      await q('UPDATE stays SET nights = int4range(id, id + 1) WHERE id = $1', id)
    },
  }),
  test: ({ post }) => ({ operations: { first: () => post('/stays/1'), second: () => post('/stays/2') } }),
}
