// A row is leased for a minute. Bug: nothing takes over an old lease. With KEY=1, the client retries.
import { test } from 'node:test'
import { BUG, query, refuse, route, start } from '../kit.mjs'

const isFree = BUG ? 'locked_at IS NULL' : "(locked_at IS NULL OR locked_at < now() - interval '60 seconds')"
route('POST /publish', async () => {
  const [report] = await query(`UPDATE reports SET locked_at = now() WHERE ${isFree} RETURNING id`)
  if (report === undefined) refuse(409)
  await query('UPDATE reports SET is_public = true, locked_at = NULL')
})

const expect = await start(
  { reports: 'id int PRIMARY KEY, is_public bool, created_at timestamptz, locked_at timestamptz' },
  'INSERT INTO reports VALUES (1, false, now())',
)
test('publishes', () => expect(200, 'POST /publish', {}, process.env.KEY && { 'idempotency-key': 'first' }))
