// Every saved job is processed at least once, even if a worker crashes or is disconnected.
import assert from 'node:assert/strict'
import { defineSimulation, redis } from 'petrel/testing'
async function body(sim) {
  const saved = []
  const add = (id) =>
    fetch(`http://api:3000/${id}`, { signal: AbortSignal.timeout(20_000) }).then(
      (r) => r.ok && saved.push(id),
      () => false,
    )
  await sim.withFaults(async () => {
    for (const id of 'abcd') await add(id)
    await sim.sleep('1s')
  })
  await sim.eventually(() => add('last'))
  await sim.eventually(
    () =>
      assert.deepEqual(
        saved.filter((id) => !sim.service('worker').output().includes(`done ${id}`)),
        [],
        'a job was never processed',
      ),
    { timeout: '3m' },
  )
}
const define = (name, db, WORKER) =>
  defineSimulation(
    { name, services: { db, api: { run: './app.mjs', faults: false }, worker: { run: './app.mjs', env: { WORKER } } } },
    body,
  )
export const withRestarts = define('bee-1', redis({ persistence: 'always' }), 'no callback')
export const withCallback = define('bee-2', redis({ faults: false }), 'callback')
export const plain = define('bee-3', redis({ faults: false }), 'no callback')
