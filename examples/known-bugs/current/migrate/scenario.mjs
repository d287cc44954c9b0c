// Replicas that migrate at the same time, and retry on errors, apply each migration once.
import assert from 'node:assert/strict'
import { defineSimulation, postgres } from 'petrel/testing'
export default defineSimulation(
  {
    name: 'migrate',
    services: {
      db: postgres({ schema: 'CREATE TABLE applied (name text)' }),
      app: { run: './app.mjs', replicas: 2, ready: /ready/ },
    },
  },
  async (sim) => {
    await sim.withFaults(['network', 'kill', 'pause'], () => sim.sleep('5s'))
    await sim.eventually(
      () =>
        assert.ok(
          [1, 2].every((n) => sim.service(`app-${n}`).output().includes('migrated')),
          'a replica never migrates',
        ),
      { timeout: '90s' },
    )
    assert.deepEqual(await sim.service('db').query('SELECT name FROM applied ORDER BY 1'), [
      { name: 'one' },
      { name: 'two' },
    ])
  },
)
