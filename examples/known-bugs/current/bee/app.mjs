import { createServer } from 'node:http'
import Queue from 'bee-queue'
const queue = new Queue('jobs', { redis: { host: 'db' }, isWorker: !!process.env.WORKER, getEvents: false })
queue.on('error', (error) => console.log('error event:', error.message))
await queue.ready().catch(() => process.exit(1))
if (process.env.WORKER) {
  queue.process(async (job) => {
    await new Promise((done) => setTimeout(done, 100))
    console.log('done', job.data.id)
  })
  if (process.env.WORKER === 'no callback') queue.checkStalledJobs(5000).catch(() => {})
  else queue.checkStalledJobs(5000, (error) => error && console.log('check:', error.message))
}
createServer((request, response) =>
  queue
    .createJob({ id: request.url.slice(1) })
    .save()
    .then(
      () => response.end(),
      () => response.writeHead(500).end(),
    ),
).listen(3000)
