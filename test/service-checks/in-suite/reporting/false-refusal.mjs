// Two bugs in one route: its writes have no transaction, and every error becomes 401. FIX applies one printed fix.
import { test } from 'node:test'
import { query, refuse, route, start, transaction } from '../mature/kit.mjs'

const { FIX = '' } = process.env
async function verify(run) {
  await run('DELETE FROM links')
  await run('UPDATE users SET verified = true')
}
route('POST /verify', () =>
  (FIX.includes('transaction') ? transaction(verify) : verify(query)).catch(() =>
    refuse(FIX.includes('status') ? 500 : 401),
  ),
)

const expect = await start(
  { users: 'id int PRIMARY KEY, verified bool', links: 'id int PRIMARY KEY' },
  'INSERT INTO users VALUES (1, false); INSERT INTO links VALUES (1)',
)
test('verifies', () => expect(200, 'POST /verify'))
