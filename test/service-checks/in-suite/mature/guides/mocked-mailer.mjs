// A welcome mail is sent after the sign-up, and its failure is only logged. Bug: it is sent before the user exists.
import { mock, test } from 'node:test'
import { BUG, query, refuse, route, start } from '../kit.mjs'

const sendWelcomeMail = mock.fn(async () => ({ accepted: true }))
route('POST /users', async ({ body }) => {
  if ((await query('SELECT id FROM users WHERE email = $1', body.email)).length > 0) refuse(409)
  if (BUG) await sendWelcomeMail(body.email)
  const [user] = await query('INSERT INTO users (email) VALUES ($1) ON CONFLICT DO NOTHING RETURNING id', body.email)
  if (user === undefined) refuse(409)
  if (!BUG) await sendWelcomeMail(body.email).catch(console.error)
  return user
})

const expect = await start({ users: 'id serial PRIMARY KEY, email text UNIQUE' })
test('signs up', () => expect(200, 'POST /users', { email: 'first@example.test' }))
