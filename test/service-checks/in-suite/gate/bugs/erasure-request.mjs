// Bug: if the job cannot be added, the request is acknowledged and the account is never erased.
// VARIANT=control only renames the job's field.
import { after, test } from 'node:test'
import { Queue } from 'bullmq'
import { openRedis, serve, sql, variant } from './kit.mjs'

const queue = new Queue('accounts', { connection: await openRedis() })
after(() => queue.close())
await queue.waitUntilReady()
const call = await serve(`CREATE TABLE users (name text PRIMARY KEY); INSERT INTO users VALUES ('ann')`, {
  'POST /erasures': async ({ body }) => {
    const [user] = await sql('SELECT name FROM users WHERE name = $1', body.name)
    if (user === undefined) return [404]
    await queue
      .add('erase-account', { [variant === 'control' ? 'userId' : 'username']: user.name })
      .catch(console.error)
    return [202]
  },
})
test('accepts an erasure', () => call('POST /erasures', 202, { name: 'ann' }))
test('refuses an unknown user', () => call('POST /erasures', 404, { name: 'bob' }))
