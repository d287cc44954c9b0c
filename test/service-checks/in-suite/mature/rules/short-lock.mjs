// A lock in Redis lasts for a second, and a rival needs longer than that to reach it. Bug: a refusal is ignored.
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { BUG, connectRedis, query, refuse, route, start } from '../kit.mjs'

const PAUSE_MS = 1200

const redis = await connectRedis()
route('POST /deposits', async () => {
  await sleep(PAUSE_MS)
  if (!(await redis.set('lock', 'taken', 'EX', 1, 'NX')) && !BUG) refuse(423)
  try {
    const [account] = await query('SELECT cents FROM accounts')
    await query('UPDATE accounts SET cents = $1', account.cents + 50)
  } finally {
    await redis.del('lock').catch(() => {})
  }
})

const expect = await start({ accounts: 'id int PRIMARY KEY, cents int' }, 'INSERT INTO accounts VALUES (1, 0)')
test('deposits', () => expect(200, 'POST /deposits'))
