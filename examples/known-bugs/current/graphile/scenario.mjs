// After database faults, the worker is alive and every job is done or locked (a lock expires after four hours).
import assert from 'node:assert/strict'
import { defineSimulation, postgres } from 'petrel/testing'
export default defineSimulation(
  {
    name: 'graphile',
    services: { db: postgres({ migrate: './migrate.mjs' }), worker: { run: './worker.mjs', ready: /^ready/ } },
  },
  async (sim) => {
    const db = sim.service('db')
    const add = (id) => db.query(`SELECT 1 FROM graphile_worker.add_job('job', '{"id":"${id}"}')`)
    await sim.withFaults(['network', 'kill', 'deploy', 'pause'], async () => {
      for (const id of 'abcd') {
        await add(id)
        await sim.sleep(300)
      }
    })
    await add('last')
    await sim.eventually(
      async () =>
        assert.deepEqual(
          await db.query('SELECT id FROM graphile_worker.jobs WHERE locked_at IS NULL'),
          [],
          'a job was never taken',
        ),
      { timeout: '2m' },
    )
  },
)
