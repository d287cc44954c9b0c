// A job is queued before its row is committed, so a quick worker finds nothing. Fix: the worker tries again.
const connection = { host: 'cache' }
export default {
  uses: ['pg', 'redis'],
  replicas: 1,
  schema: 'CREATE TABLE documents (id serial PRIMARY KEY, state text)',
  routes: async ({ tx, log }) => {
    const queue = new (await import('bullmq')).Queue('index', { connection }).on('error', log)
    return {
      'POST /documents': () =>
        tx(async (q) => {
          const [{ id }] = await q("INSERT INTO documents (state) VALUES ('new') RETURNING id")
          await queue.add('index', { id }, { attempts: 7, backoff: { type: 'exponential', delay: 1000 } })
        }),
    }
  },
  worker: async ({ q, fixed, log }) => {
    const index = async ({ data }) => {
      const done = await q("UPDATE documents SET state = 'indexed' WHERE id = $1 RETURNING id", data.id)
      if (fixed && done.length === 0) throw new Error('not visible yet')
    }
    new (await import('bullmq')).Worker('index', index, { connection }).on('error', log)
  },
  test: ({ post }) => ({ operations: { upload: () => post('/documents') } }),
}
