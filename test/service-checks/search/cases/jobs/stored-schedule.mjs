// Every replica sends the reminders, at nine in the time zone of a stored schedule.
export default {
  uses: ['pg', 'ext'],
  schema: (_fixed, { cron }) => `CREATE TABLE bookings (id serial PRIMARY KEY);
    CREATE TABLE schedules AS SELECT '${cron}' AS cron, 'US/Eastern' AS zone`,
  routes: ({ q, every, out }) => {
    const sent = new Set()
    void every(30_000, async () => {
      const due = await q(
        "SELECT FROM schedules WHERE to_char(now() AT TIME ZONE 'America/New_York', 'HH24:MI') = '09:00'",
      )
      for (const { id } of due.length > 0 ? await q('SELECT id FROM bookings') : [])
        if (!sent.has(id) && sent.add(id)) await out('POST', '/messages', { id })
    })
    return { 'POST /bookings': () => q('INSERT INTO bookings DEFAULT VALUES') }
  },
  test: ({ post }) => ({ operations: { book: () => post('/bookings') } }),
}
