// A transfer has no transaction. A yearly job of the package SCHEDULER reads the table JOB_READS.
import { after, test } from 'node:test'
import { query, route, start } from '../kit.mjs'

const scheduler = await import(process.env.SCHEDULER)
const YEARLY = '0 0 1 6 *'
const work = () => query(`SELECT * FROM ${process.env.JOB_READS}`)
const job = {
  'node-cron': () => scheduler.schedule(YEARLY, work),
  cron: () => new scheduler.CronJob(YEARLY, work, null, true),
  croner: () => new scheduler.Cron(YEARLY, work),
  'node-schedule': () => scheduler.default.scheduleJob(YEARLY, work),
}[process.env.SCHEDULER]()
after(() => (job.stop ?? job.cancel).call(job))
route('POST /move', async () => {
  await query('UPDATE pots SET cents = cents - 100 WHERE id = 1')
  await query('UPDATE pots SET cents = cents + 100 WHERE id = 2')
})

const expect = await start(
  { pots: 'id int PRIMARY KEY, cents int', reminders: 'id int' },
  'INSERT INTO pots VALUES (1, 900), (2, 0)',
)
test('moves money', () => expect(200, 'POST /move'))
