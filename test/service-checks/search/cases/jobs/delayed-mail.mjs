// A mail that is due in three hours waits in a timer, which a restart loses. Fix: it waits in a table.
export default {
  uses: ['pg', 'ext'],
  replicas: 1,
  schema: 'CREATE TABLE mails (id serial PRIMARY KEY, due timestamptz)',
  routes: ({ q, out, every, log, fixed }) => {
    const send = (id) => out('POST', '/mail', { to: 'b@example.com' }, { 'idempotency-key': `mail-${id}` })
    if (!fixed) return { 'POST /later': () => void setTimeout(() => send(crypto.randomUUID()).catch(log), 10_800_000) }
    void every(60_000, async () => {
      for (const { id } of await q('SELECT id FROM mails WHERE due < now()')) {
        await send(id)
        await q('DELETE FROM mails WHERE id = $1', id)
      }
    })
    return { 'POST /later': () => q("INSERT INTO mails (due) VALUES (now() + interval '3 hours')") }
  },
  test: ({ post }) => ({ operations: { later: () => post('/later') } }),
}
