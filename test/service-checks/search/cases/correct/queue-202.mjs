// 202 and a BullMQ worker with retries, whose write is idempotent.
const connection = { host: 'cache', port: 6379 }
export default {
  uses: ['pg', 'redis'],
  schema: 'CREATE TABLE exports (id text PRIMARY KEY, format text)',
  routes: async ({ log }) => {
    const queue = new (await import('bullmq')).Queue('exports', { connection }).on('error', log)
    return {
      'POST /exports': async ({ format }) => ({
        $status: 202,
        id: (await queue.add('export', { format }, { jobId: crypto.randomUUID(), attempts: 5, backoff: 2000 })).id,
      }),
    }
  },
  worker: async ({ q, log }) =>
    new (await import('bullmq')).Worker(
      'exports',
      (job) => q('INSERT INTO exports VALUES ($1,$2) ON CONFLICT DO NOTHING', job.id, job.data.format),
      { connection },
    ).on('error', log),
  test: ({ post }) => ({ operations: { export: () => post('/exports', { format: 'csv' }) } }),
}
