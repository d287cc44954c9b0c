// A lock in Redis expires after 30 seconds. Bug: it lasts for half an hour.
import { randomUUID } from 'node:crypto'
import { test } from 'node:test'
import { BUG, connectRedis, query, refuse, route, start } from '../kit.mjs'

const redis = await connectRedis()
route('POST /deposits', async () => {
  if (!(await redis.set('lock', randomUUID(), 'EX', BUG ? 1800 : 30, 'NX'))) refuse(423)
  try {
    const [account] = await query('SELECT cents FROM accounts')
    await query('UPDATE accounts SET cents = $1', account.cents + 50)
  } finally {
    await redis.del('lock').catch(() => {})
  }
})

const expect = await start({ accounts: 'id int PRIMARY KEY, cents int' }, 'INSERT INTO accounts VALUES (1, 0)')
test('deposits', () => expect(200, 'POST /deposits'))
