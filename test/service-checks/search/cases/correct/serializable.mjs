// SERIALIZABLE. FIXED=1 retries a serialization failure; FIXED=0 answers 503 and leaves the retry to the client.
export default {
  schema: `CREATE TABLE duty (name text PRIMARY KEY, active bool); INSERT INTO duty VALUES ('a', true), ('b', true)`,
  routes: ({ tx, fail, fixed }) => ({
    'POST /leave/:name': async ({ name }) => {
      for (;;)
        try {
          return await tx(async (q) => {
            if ((await q('SELECT 1 FROM duty WHERE active AND name<>$1', name)).length === 0) fail(409)
            await q('UPDATE duty SET active=false WHERE name=$1', name)
          }, 'SERIALIZABLE')
        } catch (error) {
          if (error.code !== '40001') throw error
          if (!fixed) fail(503)
        }
    },
  }),
  test: ({ post }) => ({ operations: { leaveA: () => post('/leave/a'), leaveB: () => post('/leave/b') } }),
}
