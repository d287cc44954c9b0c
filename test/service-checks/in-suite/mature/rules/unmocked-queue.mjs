// A request needs the mock of its own test. As the rival of another, it waits for a Redis that no test has used.
import { after, test } from 'node:test'
import { Redis } from 'ioredis'
import { query, route, start, transaction } from '../kit.mjs'

// After a few quick retries, this client keeps the process from ever being silent for as long as a hang.
const backoff = process.env.BACKS_OFF === '1' && { retryStrategy: (attempt) => (attempt < 4 ? 100 : 6000) }
const redis = new Redis(process.env.REDIS_URL, { lazyConnect: true, maxRetriesPerRequest: null, ...backoff })
redis.on('error', console.error)

const queue = { add: () => redis.rpush('reminders', 'ann') }
async function addUnderLock(run) {
  await run('SELECT id FROM users FOR UPDATE')
  await queue.add()
}
route('POST /remind', async () => {
  await (process.env.HOLDS_LOCK === '1' ? transaction(addUnderLock) : queue.add())
  await query('UPDATE users SET reminders = reminders + 1')
})
route('POST /dismiss', () => query('UPDATE users SET reminders = 0'))
route('POST /mute', () => query('UPDATE users SET reminders = -1'))
route('POST /notes', () => query('INSERT INTO notes DEFAULT VALUES'))

const tables = { users: 'id int PRIMARY KEY, reminders int', notes: 'id serial PRIMARY KEY' }
const expect = await start(tables, 'INSERT INTO users VALUES (1, 1)')
if (process.env.CONNECTS_FIRST === '1') await redis.ping()
test('reminds', ({ mock }) => {
  mock.method(queue, 'add', () => {})
  return expect(200, 'POST /remind')
})
test('dismisses', () => expect(200, 'POST /dismiss'))
// This route gets the same rival, whose client is already reconnecting.
test('mutes', () => expect(200, 'POST /mute'))
test('adds a note', () => expect(200, 'POST /notes'))

// Only a suite that uses the client has a reason to close it.
if (process.env.USES_QUEUE === '1') {
  test('reminds through Redis', () => expect(200, 'POST /remind'))
  after(() => redis.disconnect())
}
