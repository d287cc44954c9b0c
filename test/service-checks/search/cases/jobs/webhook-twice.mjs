// A provider delivers an event until it gets a response. Fix: the event's id is recorded with its effect.
export default {
  replicas: 1,
  schema: `CREATE TABLE events (id text PRIMARY KEY);
    CREATE TABLE accounts (id int PRIMARY KEY, credits int); INSERT INTO accounts VALUES (1, 0)`,
  routes: ({ tx, fixed }) => ({
    'POST /events': ({ id }) =>
      tx(async (q) => {
        if (fixed && !(await q('INSERT INTO events VALUES ($1) ON CONFLICT DO NOTHING RETURNING 1', id))[0]) return
        await q('UPDATE accounts SET credits = credits + 10')
      }),
  }),
  test: ({ post, retry }) => ({ operations: { paid: retry(() => post('/events', { id: 'e1' })) } }),
}
