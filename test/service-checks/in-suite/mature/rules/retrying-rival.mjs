// A rival without its mock waits for a broker. Its client retries while the next route is being checked.
import { AsyncResource } from 'node:async_hooks'
import { connect } from 'node:net'
import { test } from 'node:test'
import { setTimeout as delay } from 'node:timers/promises'
import { query, route, start } from '../kit.mjs'

/** One connection speaks first, and the other waits for a greeting. */
function openConnections() {
  connect(5672, 'broker.invalid').on('error', console.error).write('hello')
  connect(4222, 'broker.invalid').on('error', console.error)
}

const retries = []
const broker = {
  publish() {
    openConnections()
    // One retry is for the request of the last test, and one for its first trial.
    retries.push(AsyncResource.bind(openConnections), AsyncResource.bind(openConnections))
    return new Promise(() => {})
  },
}

route('POST /remind', async () => {
  await broker.publish()
  await query('UPDATE users SET reminders = reminders + 1')
})
route('POST /dismiss', () => query('UPDATE users SET reminders = 0'))
route('POST /notes', async () => {
  const retry = retries.pop()
  if (retry !== undefined) {
    retry()
    await delay(1000)
  }
  await query('INSERT INTO notes DEFAULT VALUES')
})

const tables = { users: 'id int PRIMARY KEY, reminders int', notes: 'id serial PRIMARY KEY' }
const expect = await start(tables, 'INSERT INTO users VALUES (1, 1)')
test('reminds', ({ mock }) => {
  mock.method(broker, 'publish', () => {})
  return expect(200, 'POST /remind')
})
test('dismisses', () => expect(200, 'POST /dismiss'))
test('adds a note', () => expect(200, 'POST /notes'))
