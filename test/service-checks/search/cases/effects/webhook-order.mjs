// An older event overwrites a newer one. Fix: compare their versions.
export default {
  schema:
    "CREATE TABLE accounts (id int PRIMARY KEY, status text, version int); INSERT INTO accounts VALUES (1, 'none', 0)",
  routes: ({ q, fixed }) => ({
    'POST /events': ({ status, created }) =>
      q(`UPDATE accounts SET status = $1, version = $2 ${fixed ? 'WHERE version < $2' : ''}`, status, created),
  }),
  test: ({ post }) => ({
    operations: {
      event: {
        run: () => post('/events', { status: 'incomplete', created: 1 }),
        alternatives: [() => post('/events', { status: 'active', created: 2 })],
        retryable: true,
        anyOrder: true,
      },
    },
  }),
}
