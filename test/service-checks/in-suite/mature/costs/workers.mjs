// The first trial of each worker waits until both copies have a session of a trial. Checks that take turns hang here.
import { test } from 'node:test'
import { query, route, start } from '../kit.mjs'

const IN_TRIALS = `SELECT DISTINCT datname FROM pg_stat_activity WHERE datname LIKE 'petrel_copy%' AND application_name = 'worker'`

process.env.PGAPPNAME = 'worker'
let requests = 0
route(`POST /${process.env.WORKER}`, async () => {
  if (++requests === 2) while ((await query(IN_TRIALS)).length < 2) await query('SELECT pg_sleep(0.01)')
  await query("INSERT INTO notes VALUES ('a')")
})

const expect = await start({ notes: 'text text' })
test('adds a note', () => expect(200, `POST /${process.env.WORKER}`))
