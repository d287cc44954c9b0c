// Rows are updated in the order of their ids. Bug: in the client's order, which can deadlock.
import { test } from 'node:test'
import { BUG, route, start, transaction } from '../kit.mjs'

route('POST /order', ({ body: { ids } }) =>
  transaction(async (run) => {
    for (const id of BUG ? ids : ids.toSorted())
      await run('UPDATE links SET place = $2 WHERE id = $1', id, ids.indexOf(id))
  }),
)

const expect = await start(
  { links: 'id int PRIMARY KEY, place int' },
  'INSERT INTO links VALUES (1, 0), (2, 1), (3, 2)',
)
test('reorders', () => expect(200, 'POST /order', { ids: [3, 1, 2] }))
