// A job restores the speed of a run that has just been stopped. Its period divides the waits of a check, so that a call
// after such a wait lands inside another of its runs. Fix: the write checks again.
export default {
  replicas: 1,
  schema: 'CREATE TABLE runs (id int PRIMARY KEY, finished bool, speed int); INSERT INTO runs VALUES (1, false, 5)',
  routes: ({ q }) => ({ 'POST /stop': () => q('UPDATE runs SET finished = true, speed = 0 WHERE id = 1') }),
  worker: ({ q, every, sleep, fixed, env }) =>
    void every(JSON.parse(env.SERVICE).pauseMs ?? 59_750, async () => {
      for (const { id } of await q('SELECT id FROM runs WHERE NOT finished')) {
        await sleep(300)
        await q(`UPDATE runs SET speed = 5 WHERE id = $1 ${fixed ? 'AND NOT finished' : ''}`, id)
      }
    }),
  test: ({ post }) => ({ operations: { stop: () => post('/stop') } }),
}
