// Correct code: optimistic locking, with a random pause before each attempt.
export default {
  schema:
    'CREATE TABLE c (id int PRIMARY KEY, n int, at timestamptz); INSERT INTO c VALUES (1, 0); CREATE TABLE log (id serial, who text, n int)',
  routes: ({ q, sleep }) => ({
    'POST /add': async ({ who }) => {
      for (;;) {
        await sleep(50 * Math.random())
        const [{ n }] = await q('SELECT n FROM c')
        if (
          (
            await q(
              'WITH u AS (UPDATE c SET n=$1+1, at=now() WHERE n=$1 RETURNING n) INSERT INTO log (who, n) SELECT $2, n FROM u RETURNING n',
              n,
              who,
            )
          ).length
        )
          return
      }
    },
  }),
  test: ({ post }) => ({ operations: { a: () => post('/add', { who: 'a' }), b: () => post('/add', { who: 'b' }) } }),
}
