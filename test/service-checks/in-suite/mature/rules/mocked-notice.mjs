// The first write looks like bookkeeping, but no other route makes it. Bug: a second write is not in its transaction.
import { mock, test } from 'node:test'
import { BUG, query, route, start } from '../kit.mjs'

const notify = mock.fn(async () => {})
route('POST /submit', async () => {
  await query("UPDATE posts SET state = 'pending', modified_at = now()")
  await query(BUG ? 'UPDATE reviews SET is_open = true' : 'SELECT id FROM reviews')
  await notify('moderators')
})

const expect = await start(
  { posts: 'id int PRIMARY KEY, state text, modified_at timestamptz', reviews: 'id int PRIMARY KEY, is_open boolean' },
  "INSERT INTO posts VALUES (1, 'draft'); INSERT INTO reviews VALUES (1, false)",
)
test('submits', () => expect(200, 'POST /submit'))
