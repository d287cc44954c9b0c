// The error of queueing a label is swallowed, so it is never printed. The worker's only effect is on the printer.
const PUSH = "redis.call('INCR', KEYS[2]) return redis.call('LPUSH', KEYS[1], ARGV[1])"
export default {
  uses: ['pg', 'redis'],
  replicas: 1,
  schema: 'CREATE TABLE parcels (id serial PRIMARY KEY)',
  routes: ({ q, redis, log }) => ({
    'POST /parcels': async () => {
      await q('INSERT INTO parcels DEFAULT VALUES')
      await redis.eval(PUSH, 2, 'jobs:labels:waiting', 'jobs:labels:total', 'label').catch(log)
    },
  }),
  worker: ({ newRedis, every }) => {
    const redis = newRedis()
    void every(1, async () => console.log(await redis.brpop('jobs:labels:waiting', 30)))
  },
  test: ({ post }) => ({ operations: { send: () => post('/parcels') } }),
}
