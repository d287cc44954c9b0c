// Two routes update one row, but each works only where the other is refused.
import { test } from 'node:test'
import { query, refuse, route, start } from '../kit.mjs'

async function move(sql) {
  if ((await query(sql)).length === 0) refuse(409)
}
route('POST /open', () => move('UPDATE doors SET is_open = true WHERE NOT is_open RETURNING id'))
route('POST /close', () => move('UPDATE doors SET is_open = false WHERE is_open RETURNING id'))

const expect = await start({ doors: 'id int PRIMARY KEY, is_open bool' }, 'INSERT INTO doors VALUES (1, false)')
test('opens', () => expect(200, 'POST /open'))
test('closes', async () => {
  await query('UPDATE doors SET is_open = true')
  await expect(200, 'POST /close')
})
