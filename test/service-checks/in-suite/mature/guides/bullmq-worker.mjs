// BullMQ with a worker in the process, and a job id against duplicates. Bug: a failure to enqueue is swallowed.
import { after, test } from 'node:test'
import { Queue, Worker } from 'bullmq'
import { BUG, connectRedis, query, refuse, route, start } from '../kit.mjs'

const redis = await connectRedis()
const connection = { ...redis.options, maxRetriesPerRequest: null }
const queue = new Queue('exports', { connection })
const worker = new Worker(
  'exports',
  ({ data }) => query('INSERT INTO exports VALUES ($1) ON CONFLICT DO NOTHING', data.report),
  { connection },
)
await Promise.all([queue.waitUntilReady(), worker.waitUntilReady()])
after(() => Promise.all([worker.close(), queue.close()]))
route('POST /reports/:id/export', async ({ params }) => {
  const [report] = await query('SELECT id FROM reports WHERE id = $1', params.id)
  const options = { jobId: `report-${report.id}`, attempts: 3 }
  await queue.add('export', { report: report.id }, options).catch(() => BUG || refuse(500))
})

const expect = await start(
  { reports: 'id int PRIMARY KEY', exports: 'report_id int PRIMARY KEY' },
  'INSERT INTO reports VALUES (1)',
)
test('exports a report', async () => {
  const completed = new Promise((resolve) => worker.once('completed', resolve))
  await expect(200, 'POST /reports/1/export')
  await completed
})
