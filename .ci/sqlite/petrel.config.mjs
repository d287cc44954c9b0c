import assert from 'node:assert/strict'
import { defineSimulation } from 'petrel/testing'

export const DRIVERS = (process.env.DRIVERS ?? 'better-sqlite3 node:sqlite').split(' ')

/** Runs `work(db, Database)` in a service. */
export async function inService(work, host = 'api') {
  const request = { method: 'POST', body: `(${work})(db, Database)`, signal: AbortSignal.timeout(5000) }
  const { value, error } = await (await fetch(`http://${host}:3000/`, request)).json()
  if (error !== undefined) throw new Error(error)
  return value
}

export const sql = (statement, host) => inService(`(db) => db.prepare(${JSON.stringify(statement)}).all()`, host)

const services = Object.fromEntries(
  DRIVERS.map((DRIVER, index) => [`api${index}`, { run: './api.cjs', env: { DRIVER } }]),
)

// The random numbers decide how long the body sleeps, so they affect the trace hash.
const random = defineSimulation({ name: 'random', services }, async (sim) => {
  for (const host of Object.keys(services)) {
    const [{ id }] = await sql('INSERT INTO visits VALUES (abs(random() % 10000)) RETURNING id', host)
    await sim.sleep(id)
    assert.deepEqual(await sql('SELECT id FROM visits', host), [{ id }])
  }
})

export default { scenarios: [random] }
