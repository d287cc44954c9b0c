// Sessions in a table, whose expiry slides with each request. Bug: a list and its owner are written separately.
import { test } from 'node:test'
import { BUG, middleware, query, refuse, route, start, transaction } from '../kit.mjs'

middleware(async (request) => {
  const [session] = await query(
    'SELECT * FROM sessions WHERE token = $1 AND expires_at > now()',
    request.get('authorization'),
  )
  request.user = session?.user_id ?? refuse(401)
  await query("UPDATE sessions SET expires_at = now() + interval '30 days' WHERE token = $1", session.token)
})
route('GET /lists', ({ user }) => query('SELECT * FROM lists JOIN owners ON list_id = id WHERE user_id = $1', user))
route('POST /tags', ({ body }) => query('INSERT INTO tags VALUES ($1) ON CONFLICT DO NOTHING', body.name))
route('POST /lists', ({ user, body }) => {
  const create = async (run) => {
    const [list] = await run('INSERT INTO lists (name) VALUES ($1) RETURNING id', body.name)
    await run('INSERT INTO owners VALUES ($1, $2)', list.id, user)
  }
  return BUG ? create(query) : transaction(create)
})

const expect = await start(
  {
    sessions: 'token text PRIMARY KEY, user_id int, expires_at timestamptz',
    lists: 'id serial PRIMARY KEY, name text',
    owners: 'list_id int, user_id int',
    tags: 'name text PRIMARY KEY',
  },
  "INSERT INTO sessions VALUES ('session-one', 7, now() + interval '2 days')",
)
const headers = { authorization: 'session-one' }
test('creates a list', () => expect(200, 'POST /lists', { name: 'shopping' }, headers))
test('creates a tag', () => expect(200, 'POST /tags', { name: 'home' }, headers))
test('shows the lists', () => expect(200, 'GET /lists', undefined, headers))
