// A seat count in memory is read before an await and written after it. Fix: decrement in place.
export default {
  replicas: 1,
  schema: 'CREATE TABLE tickets (id serial)',
  routes: ({ q, fixed }) => {
    let seats = 100
    return {
      'POST /tickets': async () => {
        const before = seats
        await q('INSERT INTO tickets DEFAULT VALUES')
        seats = (fixed ? seats : before) - 1
      },
    }
  },
  test: ({ post }) => ({ operations: { buy: () => post('/tickets') } }),
}
