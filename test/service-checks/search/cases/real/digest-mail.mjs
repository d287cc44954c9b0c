// A job mails about unread messages after ten minutes, but tests "not yet mailed" and "old enough" on different kinds.
export default {
  uses: ['pg', 'ext'],
  schema:
    'CREATE TABLE unread (person text, kind text, sent_at timestamptz, mailed_at timestamptz, PRIMARY KEY (person, kind))',
  routes: ({ q }) => ({
    'POST /messages': ({ to, kind }) =>
      q('INSERT INTO unread VALUES ($1,$2,now()) ON CONFLICT (person, kind) DO UPDATE SET sent_at=now()', to, kind),
    'POST /inbox/:person/read': ({ person }) => q('DELETE FROM unread WHERE person=$1', person),
  }),
  worker: ({ every, q, out, fixed }) =>
    void every(20000, async () => {
      const [fresh, old] = [`sent_at > coalesce(mailed_at, '-infinity')`, `sent_at < now() - interval '10 minutes'`]
      for (const { person } of await q(
        `SELECT person FROM unread GROUP BY 1 HAVING ${fixed ? `bool_or(${fresh} AND ${old})` : `bool_or(${fresh}) AND bool_or(${old})`}`,
      )) {
        await out('POST', '/mail', { person })
        await q('UPDATE unread SET mailed_at=now() WHERE person=$1', person)
      }
    }),
  test: ({ post, make }) => ({
    setup: () => make('/messages', { to: 'p', kind: 'intro' }),
    operations: { chat: () => post('/messages', { to: 'p', kind: 'chat' }), markRead: () => post('/inbox/p/read') },
  }),
}
