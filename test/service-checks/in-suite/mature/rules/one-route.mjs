// One route approves or rejects, each in its own test. Bug: a rejection can overwrite an approval.
import { test } from 'node:test'
import { BUG, refuse, route, start, transaction } from '../kit.mjs'

route('PATCH /claims/:id', ({ params, body }) =>
  transaction(async (run) => {
    const [claim] = await run(`SELECT state FROM claims WHERE id = $1 ${BUG ? '' : 'FOR UPDATE'}`, params.id)
    if (claim.state === 'approved') refuse(409)
    if (body.action === 'reject') return await run("UPDATE claims SET state = 'rejected' WHERE id = $1", params.id)
    if (body.action !== 'approve') refuse(400)
    const [approved] = await run(
      "UPDATE claims SET state = 'approved' WHERE id = $1 AND state = 'open' RETURNING id",
      params.id,
    )
    return await run('INSERT INTO payouts VALUES ($1)', approved?.id ?? refuse(409))
  }),
)

const expect = await start(
  { claims: 'id int PRIMARY KEY, state text', payouts: 'claim_id int' },
  "INSERT INTO claims VALUES (1, 'open'), (2, 'open')",
)
test('approves', () => expect(200, 'PATCH /claims/1', { action: 'approve' }))
test('rejects', () => expect(200, 'PATCH /claims/2', { action: 'reject' }))
