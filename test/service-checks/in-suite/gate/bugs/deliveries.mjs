// Bug: the delivery is marked as seen outside a transaction. If the update fails, each redelivery is dropped.
// VARIANT=count uses DO UPDATE … RETURNING n. VARIANT=control asks with a SELECT first.
import { test } from 'node:test'
import { serve, sql, variant } from './kit.mjs'

async function isNew(id) {
  if (variant === 'count') {
    const [{ n }] = await sql(
      'INSERT INTO seen (id) VALUES ($1) ON CONFLICT (id) DO UPDATE SET n = seen.n + 1 RETURNING n',
      id,
    )
    return n === 1
  }
  if (variant === 'control' && (await sql('SELECT 1 FROM seen WHERE id = $1', id)).length > 0) return false
  return (await sql('INSERT INTO seen (id) VALUES ($1) ON CONFLICT DO NOTHING RETURNING id', id)).length > 0
}
const webhook =
  (state) =>
  async ({ body, headers }) => {
    if (await isNew(headers['x-delivery']))
      await sql('UPDATE invoices SET state = $1 WHERE number = $2', state, body.invoice)
    return [204]
  }
const call = await serve(
  `CREATE TABLE seen (id text PRIMARY KEY, n int DEFAULT 1);
   CREATE TABLE invoices (number text PRIMARY KEY, state text); INSERT INTO invoices VALUES ('a', 'open'), ('b', 'open')`,
  { 'POST /webhooks/paid': webhook('paid'), 'POST /webhooks/voided': webhook('void') },
)
test('marks an invoice as paid', () => call('POST /webhooks/paid', 204, { invoice: 'a' }, { 'x-delivery': 'first' }))
test('marks an invoice as void', () => call('POST /webhooks/voided', 204, { invoice: 'b' }, { 'x-delivery': 'second' }))
