// Every credential begins with the same two capitals, and is made at run time.
import { test } from 'node:test'
import { query, route, start, startProvider } from '../mature/kit.mjs'

const make = (name) => `${'zq'.toUpperCase()}${name}`
const call = await startProvider()

route('POST /uses', async () => {
  const [account] = await query('SELECT * FROM accounts')
  await query('UPDATE accounts SET uses = $1', account.uses + 1)
})
route('POST /resets', async () => {
  await query('UPDATE users SET password_hash = $1', make('hash7fK2mXw9'))
  await call(`/hooks/${make('letters')}/${make('7fK2mXw91LbT04hRc5')}?appid=${make('query')}`, {})
})

const expect = await start(
  { accounts: 'id int PRIMARY KEY, uses int, seed text', users: 'id int PRIMARY KEY, password_hash text' },
  `INSERT INTO accounts VALUES (1, 0, '${make('seed')}'); INSERT INTO users VALUES (1, '${make('old7fK2mXw9')}')`,
)
test('uses', () => expect(200, 'POST /uses'))
test('resets', () => expect(200, 'POST /resets', { password: make('body7fK2mXw9') }))
