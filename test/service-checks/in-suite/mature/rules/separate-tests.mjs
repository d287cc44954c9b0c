// Each test has its own invitation and user, beside an idle poller. Bug: one that is being revoked can be accepted.
import { randomUUID } from 'node:crypto'
import { test } from 'node:test'
import { BUG, middleware, query, refuse, route, start, transaction } from '../kit.mjs'

middleware(async (request) => {
  const [user] = await query('SELECT id FROM users WHERE token = $1', request.get('authorization'))
  request.user = user?.id ?? refuse(401)
})
route('POST /invitations/:id/revoke', async ({ user, params }) => {
  const revoked = await query('DELETE FROM invitations WHERE id = $1 AND user_id = $2 RETURNING id', params.id, user)
  if (revoked.length === 0) refuse(404)
})
route('POST /accept', ({ user, body }) =>
  transaction(async (run) => {
    const [invitation] = await run(
      `SELECT id FROM invitations WHERE code = $1 AND user_id = $2 ${BUG ? '' : 'FOR UPDATE'}`,
      body.code,
      user,
    )
    const added = await run(
      'INSERT INTO members VALUES ($1) ON CONFLICT DO NOTHING RETURNING id',
      invitation?.id ?? refuse(404),
    )
    if (added.length === 0) refuse(404)
    await run('DELETE FROM invitations WHERE id = $1', invitation.id)
  }),
)

const expect = await start({
  users: 'id uuid PRIMARY KEY, token text',
  invitations: 'id uuid PRIMARY KEY, code text, user_id uuid',
  members: 'id uuid PRIMARY KEY',
  jobs: 'id int PRIMARY KEY',
})
setInterval(() => query('DELETE FROM jobs').catch(console.error), 20).unref()
async function invite() {
  const [user] = await query('INSERT INTO users VALUES ($1, $2) RETURNING *', randomUUID(), randomUUID())
  const [invitation] = await query(
    'INSERT INTO invitations VALUES ($1, $2, $3) RETURNING *',
    randomUUID(),
    randomUUID(),
    user.id,
  )
  return { ...invitation, headers: { authorization: user.token } }
}
test('accepts', async () => {
  const { code, headers } = await invite()
  await expect(200, 'POST /accept', { code }, headers)
})
test('revokes', async () => {
  const { id, headers } = await invite()
  await expect(200, `POST /invitations/${id}/revoke`, {}, headers)
})
