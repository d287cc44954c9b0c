// A correct route with a value that follows the whole seconds of the database. Its races and faults outlast a second.
import { test } from 'node:test'
import { query, route, start } from '../kit.mjs'

let requests = 0
route('POST /stamps', async () => {
  const sleepSeconds = ++requests === 19 ? 1 : 0
  await query('SELECT pg_sleep($1)', sleepSeconds)
  await query("INSERT INTO stamps VALUES (date_trunc('second', now()), md5(date_trunc('second', now())::text))")
})

const expect = await start({ stamps: 'at timestamptz, signature text' })
test('adds a stamp', () => expect(200, 'POST /stamps'))
