// If `socket.recovered` is true after every reconnection, the client has every event once, in order.
import assert from 'node:assert/strict'
import { defineSimulation, redis } from 'petrel/testing'
export const [cold, warm] = ['', '-warm'].map((WARM) =>
  defineSimulation(
    {
      name: `sio${WARM}`,
      services: {
        db: redis({ persistence: 'always' }),
        sender: { run: './server.mjs', env: { WARM } },
        server: { run: './server.mjs' },
        client: { run: './client.mjs', dependsOn: ['server'], ready: /ready/ },
      },
    },
    async (sim) => {
      await sim.sleep('1s')
      await fetch('http://sender:3000/start')
      await sim.withFaults(['network'], () => sim.sleep('3s'))
      await sim.sleep('90s')
      const lines = sim.service('client').output()
      if (lines.filter((line) => line === 'new session').length > 1) return
      // ioredis resends an XADD whose reply was lost, so only an event with the same offset counts as repeated.
      const got = lines.filter((line) => line.startsWith('event'))
      assert.equal(new Set(got.map((line) => line.split(' ')[1])).size, 30, 'an event was lost')
      assert.deepEqual(
        got.filter((line, i) => got.indexOf(line) < i),
        [],
        'an event was repeated',
      )
    },
  ),
)
