// A transaction is all or nothing, settles, and gives its connection back.
import assert from 'node:assert/strict'
import { defineSimulation, postgres } from 'petrel/testing'
const db = postgres({ schema: 'CREATE TABLE entries (id text, amount int)' })
const call = (id) =>
  fetch(`http://app:3000/${id}`, { method: 'POST', signal: AbortSignal.timeout(90_000) }).then(
    (r) => r.text(),
    () => 'unknown',
  )
async function body(sim) {
  const acknowledged = []
  const client = async (ids) => {
    for (const id of ids) if ((await call(id)) === 'ok') acknowledged.push(id)
  }
  await sim.withFaults(() => Promise.all([client(['a', 'abort1', 'b']), client(['c', 'd']), client(['abort2', 'e'])]))
  await sim.eventually(async () => assert.equal(await call('pending'), '0', 'a transaction never settles'), {
    timeout: '3m',
  })
  await sim.eventually(async () => {
    const start = Date.now()
    assert.deepEqual(await Promise.all([call('slow1'), call('slow2')]), ['ok', 'ok'], 'the pool is unusable')
    assert.ok(Date.now() - start < 1900, 'the pool lost a connection')
  })
  const rows = await sim.service('db').query('SELECT id, sum(amount)::int AS sum FROM entries GROUP BY id')
  assert.deepEqual(
    rows.filter((row) => row.sum !== 0),
    [],
    'half a transaction was committed',
  )
  assert.deepEqual(
    acknowledged.filter((id) => !rows.some((row) => row.id === id)),
    [],
    'an acknowledged transaction was lost',
  )
}
const using = (LIB, QUERY_TIMEOUT = '') =>
  defineSimulation(
    { name: LIB, services: { db, app: { run: './app.mjs', env: { LIB, QUERY_TIMEOUT }, faults: false } } },
    body,
  )
export const knex = using('knex', '1')
export const drizzle = using('drizzle')
export const sequelize = using('sequelize')
