// Four bugs: a lost update, a half-done write, a swallowed read error, and an uncaught error.
// PAD adds harmless reads to an unrelated operation.
export default {
  schema: `CREATE TABLE stock (units int); INSERT INTO stock VALUES (9); CREATE TABLE sales (id serial, price int);
    CREATE TABLE discounts (percent int); INSERT INTO discounts VALUES (20); CREATE TABLE quotes (id serial, price int); CREATE TABLE pages (n int)`,
  routes: ({ q, env }) => ({
    'POST /sell': async () => {
      if (env.EDIT) await q('SELECT count(*) FROM pages')
      await q('UPDATE stock SET units=$1', (await q('SELECT units FROM stock'))[0].units - 1)
      await q('INSERT INTO sales (price) VALUES (5)')
    },
    'POST /quote': async () => {
      const [discount] = await q('SELECT percent FROM discounts').catch(() => [])
      await q('INSERT INTO quotes (price) VALUES ($1)', 100 - (discount?.percent ?? 0))
    },
    'GET /dashboard': async () => {
      for (let n = 0; n < Number(env.PAD ?? 0); n++)
        await q(
          `SELECT count(*) AS c${n} FROM pages p${n}, (SELECT 1) t${'abcdefghij'[n % 10]}${'abcde'[Math.floor(n / 10)]}`,
        )
      await q('SELECT n FROM pages')
      setTimeout(async () => {
        try {
          await q('SELECT count(n) FROM pages')
        } catch {
          throw new Error('metrics failed')
        }
      }, 1)
    },
  }),
  test: ({ post, get, read }) => ({
    operations: { sell: () => post('/sell'), quote: () => post('/quote'), dashboard: read(() => get('/dashboard')) },
  }),
}
