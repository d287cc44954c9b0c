// A request needs the mock of its own test. As the rival of another, it waits for the greeting of a mail server.
import { once } from 'node:events'
import { connect } from 'node:net'
import { test } from 'node:test'
import { query, route, start } from '../kit.mjs'

const mailer = { send: () => once(connect(25, 'mail.invalid'), 'data') }
route('POST /remind', async () => {
  await mailer.send()
  await query('UPDATE users SET reminders = reminders + 1')
})
route('POST /dismiss', () => query('UPDATE users SET reminders = 0'))

const expect = await start({ users: 'id int PRIMARY KEY, reminders int' }, 'INSERT INTO users VALUES (1, 1)')
test('reminds', ({ mock }) => {
  mock.method(mailer, 'send', () => {})
  return expect(200, 'POST /remind')
})
test('dismisses', () => expect(200, 'POST /dismiss'))
