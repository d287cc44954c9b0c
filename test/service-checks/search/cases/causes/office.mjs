// Bugs whose findings are easy to merge, split or blame wrongly. Each route has tables of its own.
export default {
  replicas: 1,
  schema: `
    CREATE TABLE users (id int PRIMARY KEY, credit int); INSERT INTO users VALUES (1, 30);
    CREATE TABLE bookings (id int PRIMARY KEY, status text); INSERT INTO bookings VALUES (1, 'active');
    CREATE TABLE boards (id int PRIMARY KEY, finished int); INSERT INTO boards VALUES (1, 0);
    CREATE TABLE tasks (id int PRIMARY KEY, done bool); INSERT INTO tasks VALUES (1, false), (2, false);
    CREATE TABLE trail (id serial PRIMARY KEY, task int, was_done bool);
    CREATE TABLE seasons (id serial PRIMARY KEY, status text); INSERT INTO seasons (status) VALUES ('closed'), ('closed');
    CREATE TABLE guests (id serial PRIMARY KEY, name text); INSERT INTO guests (name) VALUES ('bo'), ('bo');
    CREATE TABLE tags (id serial PRIMARY KEY); CREATE TABLE links (id serial PRIMARY KEY)`,
  routes: ({ q, tx, pool, fail, log }) => ({
    'POST /cancel': async () => {
      await q('SELECT * FROM users WHERE id = 1')
      await tx(async (q) => {
        if ((await q('SELECT status FROM bookings WHERE id = 1'))[0].status !== 'active') fail(409)
        await q('UPDATE users SET credit = credit + 20 WHERE id = 1')
        await q("UPDATE bookings SET status = 'cancelled' WHERE id = 1")
      })
    },
    'POST /finish/:id': ({ id }) =>
      tx(async (q) => {
        const [{ done }] = await q('SELECT done FROM tasks WHERE id = $1', id)
        await q('UPDATE tasks SET done = true WHERE id = $1', id)
        await q('UPDATE boards SET finished = (SELECT count(*) FROM tasks WHERE done) WHERE id = 1')
        await q('INSERT INTO trail (task, was_done) VALUES ($1, $2)', id, done)
      }),
    'POST /seasons': async () => {
      if ((await q('SELECT id FROM seasons WHERE status = $1', 'open'))[0]) fail(409)
      await q('INSERT INTO seasons (status) VALUES ($1)', 'open')
    },
    'POST /guests': async ({ name }) => {
      if ((await q('SELECT id FROM guests WHERE name = $1', name))[0]) fail(409)
      await q('INSERT INTO guests (name) VALUES ($1)', name)
    },
    'POST /new/:kind': async ({ kind }) => {
      const client = await pool.connect()
      try {
        await client.query('BEGIN')
        await client.query(`INSERT INTO ${kind === 'tag' ? 'tags' : 'links'} DEFAULT VALUES`)
        await client.query('COMMIT').catch(log)
      } finally {
        client.release(true)
      }
    },
  }),
  test: ({ post }, { onlyWarning }) => ({
    deriveArguments: false,
    operations: onlyWarning
      ? { finish: () => post('/finish/1') }
      : {
          cancel: () => post('/cancel'),
          finish: { run: () => post('/finish/1'), alternatives: [() => post('/finish/2')] },
          open: () => post('/seasons'),
          invite: () => post('/guests', { name: 'ann', password: 'not-to-be-shown' }),
          tag: () => post('/new/tag'),
          link: () => post('/new/link'),
        },
  }),
}
