// A daily job waits for the clock in a loop, which never ends in a simulation.
export default {
  replicas: 1,
  schema: 'CREATE TABLE notes (id serial PRIMARY KEY)',
  routes: ({ q }) => {
    setInterval(() => {
      const endMs = Date.now() + 10
      while (Date.now() < endMs);
    }, 86_400_000)
    return { 'POST /notes': () => q('INSERT INTO notes DEFAULT VALUES') }
  },
  test: ({ post }) => ({ operations: { note: () => post('/notes') } }),
}
