// One stale read harms three transitions. Only the later ones pay out or charge a fee.
import { test } from 'node:test'
import { refuse, route, start, transaction } from '../mature/kit.mjs'

const NEXT = { open: 'taken', taken: 'done', done: 'closed' }

route('POST /job', ({ body }) =>
  transaction(async (run) => {
    const [job] = await run('SELECT state FROM jobs WHERE id = 1')
    if (NEXT[job.state] !== body.state) refuse(409)
    await run('UPDATE jobs SET state = $1, steps = steps + 1 WHERE id = 1', body.state)
    if (body.state === 'done') await run('UPDATE purses SET cents = cents + 5000')
    if (body.state === 'closed') await run('UPDATE fees SET cents = cents + 30')
  }),
)

const ACCOUNT = 'id int PRIMARY KEY, cents int'
const expect = await start(
  { jobs: 'id int PRIMARY KEY, state text, steps int', purses: ACCOUNT, fees: ACCOUNT },
  "INSERT INTO jobs VALUES (1, 'open', 0); INSERT INTO purses VALUES (1, 0); INSERT INTO fees VALUES (1, 0)",
)
test('completes a job', async () => {
  for (const state of Object.values(NEXT)) await expect(200, 'POST /job', { state })
})
