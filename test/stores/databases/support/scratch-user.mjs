// Runs a simulation that writes to both databases, at its start and for each message. It sends each verdict.
import { executeRun, outsidePromises, planRun } from 'petrel'
import { defineSimulation, postgres, redis } from 'petrel/testing'

const services = { db: postgres({ schema: 'CREATE TABLE t (id serial); CREATE ROLE guest' }), cache: redis() }
const scenario = defineSimulation({ name: 'scratch', services }, async (sim) => {
  await sim.service('db').query('BEGIN; INSERT INTO t DEFAULT VALUES')
  await sim.service('cache').query('FLUSHALL')
  await sim.service('cache').query('INCR writes')
})

async function run() {
  process.send((await outsidePromises(() => executeRun(scenario, planRun(scenario, 1, scenario.defaults)))).verdict)
}

process.on('message', run)
await run()
