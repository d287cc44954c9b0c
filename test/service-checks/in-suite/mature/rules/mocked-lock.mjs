// A spy calls through to a lock and a write. With BUG=1, a mock replaces the lock.
import { mock, test } from 'node:test'
import { BUG, query, route, start } from '../kit.mjs'

let lastTurn = Promise.resolve()
const mutex = { exclusively: (work) => (lastTurn = lastTurn.then(work, work)) }
const accounts = { save: (cents) => query('UPDATE accounts SET cents = $1', cents) }
mock.method(accounts, 'save')
if (BUG) mock.method(mutex, 'exclusively', (work) => work())
route('POST /deposits', () =>
  mutex.exclusively(async () => accounts.save((await query('SELECT cents FROM accounts'))[0].cents + 50)),
)

const expect = await start({ accounts: 'id int PRIMARY KEY, cents int' }, 'INSERT INTO accounts VALUES (1, 0)')
test('deposits', () => expect(200, 'POST /deposits'))
