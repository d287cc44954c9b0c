// A race calls two anonymous mocks once too often.
import { mock, test } from 'node:test'
import { query, route, start } from '../mature/kit.mjs'

const partner = { notify: mock.fn(async () => {}), restore: mock.fn(async () => {}) }
route('POST /activate', async () => {
  const [{ is_active }] = await query('SELECT is_active FROM clients')
  await query('UPDATE clients SET is_active = true')
  if (is_active) return
  await partner.notify()
  await partner.restore()
})

const expect = await start(
  { clients: 'id int PRIMARY KEY, is_active boolean' },
  'INSERT INTO clients VALUES (1, false)',
)
test('activates', () => expect(200, 'POST /activate'))
