// An outbox takes a 5xx for proof that nothing was booked, and books again under a new key. Fix: the key stays the same.
export default {
  uses: ['pg', 'ext'],
  replicas: 1,
  schema: 'CREATE TABLE parcels (id serial PRIMARY KEY, sent bool DEFAULT false)',
  routes: ({ q, every, fixed }) => {
    const book = (key) => fetch('http://ext:3000/pickups', { method: 'POST', headers: { 'idempotency-key': key } })
    void every(20_000, async () => {
      for (const { id } of await q('SELECT id FROM parcels WHERE NOT sent')) {
        let response = await book(id)
        if (response.status >= 500) response = await book(fixed ? id : `${id}-again`)
        if (response.ok) await q('UPDATE parcels SET sent = true WHERE id = $1', id)
      }
    })
    return { 'POST /parcels': () => q('INSERT INTO parcels DEFAULT VALUES') }
  },
  test: ({ post }) => ({ operations: { send: () => post('/parcels') } }),
}
