// The response lists the items that have failed. With BUG=1, such an item can be half done.
import { test } from 'node:test'
import { BUG, query, route, start, transaction } from '../mature/kit.mjs'

async function accept(run, id) {
  await run("UPDATE guests SET state = 'accepted' WHERE id = $1", id)
  await run('INSERT INTO badges (guest) VALUES ($1)', id)
}

route('POST /accept', async ({ body: { ids } }) => {
  const errors = []
  for (const id of ids)
    await (BUG ? accept(query, id) : transaction((run) => accept(run, id))).catch(() => errors.push(id))
  return { data: { errors } }
})

const expect = await start(
  { guests: 'id int PRIMARY KEY, state text', badges: 'id serial PRIMARY KEY, guest int' },
  'INSERT INTO guests VALUES (1), (2)',
)
test('accepts two guests', () => expect(200, 'POST /accept', { ids: [1, 2] }))
