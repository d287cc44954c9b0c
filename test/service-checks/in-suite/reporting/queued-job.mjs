// A sale can lose its job. The other routes tolerate that, although a payout needs its job.
import { after, test } from 'node:test'
import { Queue } from 'bullmq'
import { query, route, start } from '../mature/kit.mjs'

const queue = new Queue('work', { connection: { url: process.env.REDIS_URL } })
await queue.waitUntilReady()
after(() => queue.close())

route('POST /sales', async () => {
  await query('INSERT INTO sales DEFAULT VALUES')
  await queue.add('receipt', { text: 'Thanks' })
})
route('POST /visits', async () => {
  await queue.add('notice', { text: 'Hello' }).catch(() => {})
})
route('POST /payouts', async () => {
  await queue.add('pay', { cents: 50 }).catch(() => {})
})

const expect = await start({ sales: 'id serial PRIMARY KEY' })
for (const path of ['/sales', '/visits', '/payouts']) test(path, () => expect(200, `POST ${path}`))
