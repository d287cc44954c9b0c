// The first update is not awaited, so either may come last. The sleeps let serial runs differ, as a busy server does.
import { test } from 'node:test'
import { query, refuse, route, start } from '../mature/kit.mjs'

const status = Number(process.env.STATUS)
const setNote = (note) =>
  query('UPDATE doors SET note = $1 WHERE id = 1 AND (SELECT pg_sleep(random() / 100)) IS NOT NULL', note)

route('POST /knock', async () => {
  const first = setNote('knocked').catch(() => {})
  if (process.env.AWAIT) await first
  await setNote('closed')
  if (status !== 200) refuse(status)
})

const expect = await start({ doors: 'id int PRIMARY KEY, note text' }, 'INSERT INTO doors VALUES (1)')
await Promise.all([query('SELECT pg_sleep(0.01)'), query('SELECT pg_sleep(0.01)')])
test('knocks', () => expect(status, 'POST /knock'))
