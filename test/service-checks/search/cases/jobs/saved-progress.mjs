// The worker reads its job and saves it with its progress, over a cancellation. Fix: it locks the job first.
export default {
  replicas: 1,
  schema: `CREATE TABLE jobs (id serial PRIMARY KEY, state text DEFAULT 'not started', progress int DEFAULT 0); CREATE TABLE sets (id int PRIMARY KEY)`,
  routes: ({ q, fail }) => ({
    'POST /imports': async () => (await q('INSERT INTO jobs DEFAULT VALUES RETURNING id'))[0],
    'DELETE /imports/:id': async ({ id }) =>
      void ((await q("UPDATE jobs SET state='cancelled' WHERE id=$1 RETURNING 1", id))[0] ?? fail(404)),
  }),
  worker: ({ every, q, tx, sleep, fixed }) =>
    void every(5000, async () => {
      for (const { id } of await q('SELECT id FROM jobs'))
        for (let isOver = false; !isOver; await sleep(3000))
          isOver = await tx(async (q) => {
            const [job] = await q(`SELECT * FROM jobs WHERE id=$1 ${fixed ? 'FOR UPDATE' : ''}`, id)
            if (job.state !== 'cancelled' && job.progress < 3)
              return void (await q(
                "UPDATE jobs SET state='in progress', progress=$2 WHERE id=$1",
                id,
                job.progress + 1,
              ))
            if (job.state !== 'cancelled') await q('INSERT INTO sets VALUES ($1)', id)
            return await q('DELETE FROM jobs WHERE id=$1', id)
          })
    }),
  test: ({ make, del }) => ({
    setup: () => make('/imports'),
    operations: { remove: ({ id }) => del(`/imports/${id}`) },
  }),
}
