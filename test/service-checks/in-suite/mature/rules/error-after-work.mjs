// A charge is sent once more after a 5xx. Bug: under a new key, although the provider may have done the work.
import { randomUUID } from 'node:crypto'
import { test } from 'node:test'
import { BUG, query, route, start, startProvider } from '../kit.mjs'

const provider = await startProvider()
route('POST /payments', async () => {
  await query('SELECT FROM payments')
  const key = randomUUID()
  const charge = (usedKey) => provider('/charges', { cents: 50 }, usedKey)
  await charge(key).catch((error) => (error.status === 502 ? charge(BUG ? randomUUID() : key) : Promise.reject(error)))
  await query('INSERT INTO payments DEFAULT VALUES')
})

const expect = await start({ payments: 'id serial PRIMARY KEY' })
test('pays', () => expect(200, 'POST /payments'))
