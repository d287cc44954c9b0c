// An hourly job sends, then records. If recording fails, the next run sends again. Fix: an idempotency key.
export default {
  uses: ['pg', 'ext'],
  replicas: 1,
  schema: 'CREATE TABLE reminders (id serial PRIMARY KEY, sent bool DEFAULT false)',
  routes: ({ q, out, log, fixed }) => {
    const remind = async () => {
      for (const { id } of await q('SELECT id FROM reminders WHERE NOT sent')) {
        await out('POST', '/mail', { to: 'b@example.com' }, fixed ? { 'idempotency-key': `mail-${id}` } : {})
        await q('UPDATE reminders SET sent = true WHERE id = $1', id)
      }
    }
    setInterval(() => remind().catch(log), 3_600_000).unref()
    setInterval(() => {}, 7 * 86_400_000)
    return { 'POST /reminders': () => q('INSERT INTO reminders DEFAULT VALUES') }
  },
  test: ({ post }) => ({ operations: { remind: () => post('/reminders') } }),
}
