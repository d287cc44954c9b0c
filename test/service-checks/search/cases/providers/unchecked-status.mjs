// An outbox marks a parcel as sent although the partner has refused it for now. Fix: only a success counts.
export default {
  uses: ['pg', 'ext'],
  replicas: 1,
  schema: 'CREATE TABLE parcels (id serial PRIMARY KEY, sent bool DEFAULT false)',
  routes: ({ q, every, fixed, env }) => {
    const { retriesFrom = 600 } = JSON.parse(env.SERVICE)
    void every(20_000, async () => {
      for (const { id } of await q('SELECT id FROM parcels WHERE NOT sent')) {
        const { status } = await fetch('http://ext:3000/pickups', {
          method: 'POST',
          headers: { 'idempotency-key': id },
        })
        if (status < (fixed ? 300 : retriesFrom)) await q('UPDATE parcels SET sent = true WHERE id = $1', id)
      }
    })
    return { 'POST /parcels': () => q('INSERT INTO parcels DEFAULT VALUES') }
  },
  test: ({ post }) => ({ operations: { send: () => post('/parcels') } }),
}
