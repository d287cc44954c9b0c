// A slow rival follows one that has left a client reconnecting. Bug: an offer that is being revoked can be accepted.
import { test } from 'node:test'
import { Redis } from 'ioredis'
import { BUG, query, refuse, route, start } from '../kit.mjs'

/** Longer than Petrel holds a request for its rival, and shorter than a hang. */
const PAUSE_MS = 2500

const redis = new Redis(process.env.REDIS_URL, { lazyConnect: true, maxRetriesPerRequest: null })
redis.on('error', console.error)

const queue = { add: () => redis.rpush('reminders', 'ann') }
route('POST /remind', async () => {
  await queue.add()
  await query('UPDATE users SET reminders = reminders + 1')
})
route('POST /dismiss', () => query('UPDATE users SET reminders = 0'))

route('POST /accept', async () => {
  await new Promise((resolve) => setTimeout(resolve, PAUSE_MS))
  const [offer] = await query('SELECT state FROM offers')
  if (offer.state === 'revoked') refuse(409)
  const accepted = await query(`UPDATE offers SET state = 'accepted' WHERE $1 OR state <> 'revoked' RETURNING id`, BUG)
  if (accepted.length === 0) refuse(409)
})
route('POST /revoke', async () => {
  const revoked = await query("UPDATE offers SET state = 'revoked' WHERE state <> 'accepted' RETURNING id")
  if (revoked.length === 0) refuse(409)
})

const tables = { users: 'id int PRIMARY KEY, reminders int', offers: 'id int PRIMARY KEY, state text' }
const expect = await start(tables, "INSERT INTO users VALUES (1, 1); INSERT INTO offers VALUES (1, 'open')")
test('reminds', ({ mock }) => {
  mock.method(queue, 'add', () => {})
  return expect(200, 'POST /remind')
})
test('dismisses', () => expect(200, 'POST /dismiss'))
test('accepts', () => expect(200, 'POST /accept'))
test('revokes', () => expect(200, 'POST /revoke'))
