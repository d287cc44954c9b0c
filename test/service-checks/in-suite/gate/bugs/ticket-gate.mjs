// Bug: two gates admit the same ticket. VARIANT=control sends the code in the body. VARIANT=fixed checks the deletion.
import { test } from 'node:test'
import { serve, sql, variant } from './kit.mjs'

async function admit(code) {
  if ((await sql('SELECT 1 FROM tickets WHERE code = $1', code)).length === 0) return [403, { admitted: false }]
  const deleted = await sql('DELETE FROM tickets WHERE code = $1 RETURNING 1', code)
  return variant === 'fixed' && deleted.length === 0 ? [403, { admitted: false }] : [200, { admitted: true }]
}
const call = await serve(`CREATE TABLE tickets (code text PRIMARY KEY); INSERT INTO tickets VALUES ('48213')`, {
  'POST /tickets/:id/scan': ({ id }) => admit(id),
  'POST /scan': ({ body }) => admit(body.code),
})
const scan = (status) =>
  variant === 'control' ? call('POST /scan', status, { code: '48213' }) : call('POST /tickets/48213/scan', status)
test('admits a ticket once', async () => {
  await scan(200)
  await scan(403)
})
