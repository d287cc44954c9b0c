// Workflows run to completion, and messages between them are received exactly once.
import assert from 'node:assert/strict'
import { defineSimulation, postgres } from 'petrel/testing'
const start = () =>
  fetch('http://app:3000', { signal: AbortSignal.timeout(20_000) }).then(
    (r) => r.ok,
    () => false,
  )
export default defineSimulation(
  {
    name: 'dbos',
    services: {
      db: postgres({ migrate: { run: './app.mjs', env: { MIGRATE: '1' } } }),
      app: { run: './app.mjs', ready: 3000 },
    },
  },
  async (sim) => {
    await sim.withFaults(['network', 'kill', 'deploy', 'pause'], async () => {
      await start()
      await sim.sleep('1s')
    })
    await sim.eventually(start)
    const rows = () => sim.service('db').query('SELECT status FROM dbos.workflow_status ORDER BY workflow_uuid')
    await sim.eventually(
      async () =>
        assert.equal((await rows()).map((row) => row.status).join(), 'SUCCESS,SUCCESS', 'a workflow never finishes'),
      { timeout: '90s' },
    )
    assert.match(
      (await sim.service('db').query('SELECT output FROM dbos.workflow_output ORDER BY workflow_uuid'))[0].output,
      /one,two/,
    )
  },
)
