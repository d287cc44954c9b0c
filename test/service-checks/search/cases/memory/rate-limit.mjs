// A limiter in memory allows 6 calls a minute, or in 15 minutes (`fixed`). The counter behind it loses updates.
export default {
  replicas: 1,
  schema: 'CREATE TABLE likes AS SELECT 0 AS n',
  routes: ({ q, fail, fixed }) => {
    let recent = []
    return {
      'POST /likes': async ({ by }) => {
        recent = [...recent.filter((atMs) => atMs > Date.now() - (fixed ? 900_000 : 60_000)), Date.now()]
        if (recent.length > 6) fail(429)
        await q('UPDATE likes SET n = $1', (await q('SELECT n FROM likes'))[0].n + by)
      },
    }
  },
  test: ({ post }) => ({ operations: { like: () => post('/likes', { by: 1 }) } }),
}
