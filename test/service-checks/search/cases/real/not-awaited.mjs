// The transaction, and a helper inside it, are not awaited. Fix: await both. The lock stands for a single-writer database.
export default {
  schema: 'CREATE TABLE statuses (uri text PRIMARY KEY, author text, emoji text, seq int, current int DEFAULT 0)',
  routes: ({ q, tx, fixed, log }) => {
    const markCurrent = async (q, author) => {
      await q('UPDATE statuses SET current=0 WHERE author=$1 AND current=1', author)
      await q(
        'UPDATE statuses SET current=1 WHERE uri=(SELECT uri FROM statuses WHERE author=$1 ORDER BY seq DESC LIMIT 1)',
        author,
      )
    }
    return {
      'POST /events': async ({ uri, author, emoji, seq }) => {
        const done = tx(async (q) => {
          await q('SELECT pg_advisory_xact_lock(1)')
          await q(
            'INSERT INTO statuses VALUES ($1,$2,$3,$4) ON CONFLICT (uri) DO UPDATE SET emoji=$3',
            uri,
            author,
            emoji,
            seq,
          )
          const marked = markCurrent(q, author)
          await (fixed ? marked : void marked.catch(log))
        })
        await (fixed ? done : void done.catch(log))
      },
      'GET /current/:author': ({ author }) => q('SELECT emoji FROM statuses WHERE author=$1 AND current=1', author),
    }
  },
  test: ({ post, get, make, read }) => ({
    setup: () => make('/events', { uri: 'u1', author: 'a', emoji: 'sun', seq: 1 }),
    operations: {
      publish: () => post('/events', { uri: 'u2', author: 'a', emoji: 'rain', seq: 2 }),
      show: read(() => get('/current/a')),
    },
  }),
}
