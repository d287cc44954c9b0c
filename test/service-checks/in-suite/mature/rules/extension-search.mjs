// A search uses functions of extensions while a worker writes. Bug: two requests can add the same tag.
import { test } from 'node:test'
import { BUG, query, refuse, route, start, transaction } from '../kit.mjs'

route('GET /tags', async () => {
  const tags = await query('SELECT name FROM tags WHERE similarity(unaccent(name), $1) > 0.3', 'creme')
  // The worker writes during this statement.
  await query('SELECT pg_sleep(0.2)')
  return tags
})
route('POST /tags', ({ body }) =>
  transaction(async (run) => {
    if (!BUG) await run('SELECT pg_advisory_xact_lock(1)')
    const equal = await run('SELECT id FROM tags WHERE unaccent(name) = unaccent($1)', body.name)
    if (equal.length > 0) refuse(409)
    await run('INSERT INTO tags (name) VALUES ($1)', body.name)
  }),
)

const tables = { tags: 'id serial PRIMARY KEY, name text', workers: 'id int PRIMARY KEY, beats int' }
const expect = await start(tables, 'INSERT INTO workers VALUES (1, 0)')
await query('CREATE EXTENSION unaccent; CREATE EXTENSION pg_trgm')
setInterval(() => query('UPDATE workers SET beats = beats + 1').catch(console.error), 50).unref()

test('searches', () => expect(200, 'GET /tags'))
test('adds a tag', () => expect(200, 'POST /tags', { name: 'crème' }))
