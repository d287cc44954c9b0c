// Each process counts its heartbeats under a random id. A call is slow enough for one more beat.
export default {
  replicas: 1,
  schema: 'CREATE TABLE heartbeats (instance text PRIMARY KEY, beats int); CREATE TABLE orders (id serial PRIMARY KEY)',
  routes: ({ q, sleep, log }) => {
    const instance = crypto.randomUUID()
    const beat =
      'INSERT INTO heartbeats VALUES ($1, 1) ON CONFLICT (instance) DO UPDATE SET beats = heartbeats.beats + 1'
    setInterval(() => q(beat, instance).catch(log), 1500)
    return { 'POST /orders': () => sleep(1500).then(() => q('INSERT INTO orders DEFAULT VALUES')) }
  },
  test: ({ post }) => ({ settle: '15s', operations: { order: () => post('/orders') } }),
}
