// One table is unused. With PSQL, a session that Petrel cannot see prepares the only state with a race.
import { execFileSync } from 'node:child_process'
import { test } from 'node:test'
import { query, refuse, route, start } from '../kit.mjs'

route('POST /notes', () => query("INSERT INTO notes VALUES ('a')"))
route('POST /seats', async () => {
  const [{ free }] = await query('SELECT free FROM rooms')
  return free > 0 ? await query('UPDATE rooms SET free = free - 1') : refuse(409)
})

const expect = await start({ notes: 'text text', rooms: 'free int' }, 'INSERT INTO rooms VALUES (50)')
await query('CREATE TABLE unused AS SELECT 1 AS n')
if (process.env.LARGE)
  await query(
    'CREATE UNLOGGED TABLE large WITH (fillfactor = 10) AS SELECT repeat(md5(n::text), 30) FROM generate_series(1, 17000) n',
  )
test('adds notes and books a seat', async () => {
  for (let count = 0; count < 20; count++) await expect(200, 'POST /notes')
  if (process.env.PSQL) execFileSync(process.env.PSQL, ['-c', 'UPDATE rooms SET free = 1', process.env.DATABASE_URL])
  await expect(200, 'POST /seats')
})
