// A queue in a table, with a worker in the process. Bug: a job is enqueued by a check and then an update.
import { test } from 'node:test'
import { BUG, refuse, route, start, transaction } from '../kit.mjs'

async function work(run) {
  const [job] = await run(
    'DELETE FROM jobs WHERE id = (SELECT id FROM jobs LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING *',
  )
  if (job !== undefined) await run("UPDATE invoices SET state = 'sent' WHERE id = $1", job.invoice_id)
}
route('POST /invoices/:id/send', ({ params }) =>
  transaction(async (run) => {
    const [invoice] = await run(`SELECT state FROM invoices WHERE id = $1 ${BUG ? '' : 'FOR UPDATE'}`, params.id)
    if (invoice.state !== 'draft') refuse(409)
    await run("UPDATE invoices SET state = 'queued' WHERE id = $1", params.id)
    await run('INSERT INTO jobs (invoice_id) VALUES ($1)', params.id)
  }),
)

const expect = await start(
  { jobs: 'id serial PRIMARY KEY, invoice_id int', invoices: 'id int PRIMARY KEY, state text' },
  "INSERT INTO invoices VALUES (1, 'draft')",
)
setInterval(() => transaction(work).catch(console.error), 100).unref()
test('sends an invoice', () => expect(200, 'POST /invoices/1/send'))
