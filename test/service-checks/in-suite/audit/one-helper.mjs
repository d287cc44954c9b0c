// Three routes share a helper that writes outside their transactions. Two further routes have no transaction at all.
import { test } from 'node:test'
import { query, refuse, route, start, transaction } from '../mature/kit.mjs'
import { insert } from './repository.mjs'

async function tell(text) {
  await insert('feed', text)
}

for (const action of ['finish', 'drop', 'defer'])
  route(`POST /${action}`, () =>
    transaction(async (run) => {
      const changed = await run('UPDATE tasks SET state = $1 WHERE state IS NULL RETURNING id', action)
      if (changed.length === 0) refuse(409)
      await tell(action)
    }),
  )
route('POST /colours', async () => {
  await query('INSERT INTO colours DEFAULT VALUES')
  await tell('colour')
})
route('POST /sizes', async () => {
  await query('INSERT INTO sizes DEFAULT VALUES')
  await tell('size')
})
route('GET /feed', () => query('SELECT text FROM feed'))

const expect = await start(
  { tasks: 'id int PRIMARY KEY, state text', feed: 'id serial, text text', colours: 'id serial', sizes: 'id serial' },
  'INSERT INTO tasks VALUES (1)',
)
test('shows the feed', () => expect(200, 'GET /feed'))
for (const path of ['finish', 'drop', 'defer', 'colours', 'sizes']) test(path, () => expect(200, `POST /${path}`))
