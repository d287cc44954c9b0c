// Each process registers itself and sends heartbeats at irregular intervals. An order records the process that took it.
export default {
  schema: `CREATE TABLE processes (id uuid PRIMARY KEY, pid int, beats int DEFAULT 0, uptime_ms int, beat_at timestamptz DEFAULT now());
    CREATE TABLE events (id serial, kind text, at timestamptz DEFAULT now()); CREATE TABLE orders (id serial PRIMARY KEY, item text, taken_by uuid)`,
  routes: async ({ q, tx, sleep, log }) => {
    const id = crypto.randomUUID()
    await q('INSERT INTO processes (id, pid) VALUES ($1, $2)', id, process.pid)
    const beat = async () => {
      await q(
        'UPDATE processes SET beats = beats + 1, uptime_ms = $2, beat_at = now() WHERE id = $1',
        id,
        Math.round(performance.now()),
      )
      await q("INSERT INTO events (kind) VALUES ('alive')")
    }
    void (async () => {
      for (;;)
        await sleep(15_000 + 10_000 * Math.random())
          .then(beat)
          .catch(log)
    })()
    return {
      'POST /orders': ({ item }) =>
        tx(async (q) => {
          await q('INSERT INTO orders (item, taken_by) VALUES ($1, $2)', item, id)
          await q("INSERT INTO events (kind) VALUES ('order')")
        }),
    }
  },
  test: ({ post }) => ({ operations: { order: () => post('/orders', { item: 'pen' }) } }),
}
