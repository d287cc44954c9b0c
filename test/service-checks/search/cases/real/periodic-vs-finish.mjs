// A periodic task writes a run's speed after the run has finished and zeroed it. Fix: the write checks again.
export default {
  schema: `CREATE TABLE runs (id serial PRIMARY KEY, finished bool DEFAULT false, speed int DEFAULT 0);
    CREATE TABLE tasks (id serial PRIMARY KEY, run int, speed int, games int DEFAULT 0, active bool DEFAULT true)`,
  routes: ({ q, tx, fail }) => ({
    'POST /runs': async () => (await q('INSERT INTO runs DEFAULT VALUES RETURNING id'))[0],
    'POST /runs/:id/tasks': ({ id, speed }) =>
      tx(async (q) => {
        if (!(await q('SELECT 1 FROM runs WHERE id=$1 AND NOT finished FOR UPDATE', id))[0]) fail(409)
        return (await q('INSERT INTO tasks (run, speed) VALUES ($1,$2) RETURNING id', id, speed))[0]
      }),
    'POST /runs/:id/stop': ({ id }) =>
      tx(async (q) => {
        await q('UPDATE runs SET finished=true, speed=0 WHERE id=$1', id)
        await q('UPDATE tasks SET active=false WHERE run=$1', id)
      }),
  }),
  worker: ({ every, q, fixed }) =>
    void every(60000, async () => {
      for (const { id } of await q('SELECT id FROM runs WHERE NOT finished')) {
        const [{ speed }] = await q('SELECT coalesce(sum(speed), 0) AS speed FROM tasks WHERE run=$1 AND active', id)
        await q(`UPDATE runs SET speed=$2 WHERE id=$1 ${fixed ? 'AND NOT finished' : ''}`, id, speed)
      }
    }),
  test: ({ post, make }) => ({
    setup: async () => {
      const run = await make('/runs')
      await make(`/runs/${run.id}/tasks`, { speed: 5 })
      return run
    },
    operations: {
      create: () => post('/runs'),
      join: ({ id }) => post(`/runs/${id}/tasks`, { speed: 3 }),
      stop: ({ id }) => post(`/runs/${id}/stop`),
    },
  }),
}
