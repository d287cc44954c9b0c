import assert from 'node:assert/strict'
import { defineConfig } from 'petrel'
import { defineSimulation, postgres, redis } from 'petrel/testing'

const send = (path = '/') => fetch(`http://api:3000${path}`, { signal: AbortSignal.timeout(30_000) })

async function call(path) {
  const response = await send(path)
  if (!response.ok) throw new Error(await response.text())
  return response.json()
}

const allSucceed = () => Promise.all([call(), call(), call()])

async function allAreCounted() {
  const remaining = await allSucceed()
  assert.equal(new Set(remaining).size, 3, `Two calls left the same quota: ${remaining}`)
}

async function allSettle(sim) {
  await sim.withFaults(() => sim.allSettled([send(), send(), send()]))
  await sim.eventually(async () => assert.equal(await call('/pending'), 0, 'A command never settles'))
}

async function workerSurvives(sim) {
  await call()
  await sim.withFaults(() => sim.sleep('3s'))
  await sim.eventually(call)
}

async function workerResumes(sim) {
  await sim.withFaults(() => sim.allSettled([send(), sim.sleep('20s')]))
  const id = await sim.eventually(call)
  await sim.eventually(async () =>
    assert.ok(await sim.service('db').query(`ZSCORE bull:jobs:completed ${id}`), 'A new job is never processed'),
  )
}

/** A store keeps its first value, which the test syncs, and if `isDurable` an acknowledged second one. */
const keepsValue =
  ({ isDurable }) =>
  async (sim) => {
    await call('/first')
    await call('/sync')
    const [write] = await sim.withFaults(() => sim.allSettled([send('/second'), sim.sleep(200)]))
    assert.match(
      String(await sim.eventually(call)),
      isDurable && write.value?.ok ? /second/ : /first|second/,
      'A value is lost',
    )
  }

const twoWriters = () => Promise.all(['/a', '/b', '/c'].map(call))

/** Node.js closes an idle connection after 5 or 6 seconds, depending on its version. */
async function survivesIdling(sim) {
  for (const idleMs of [4990, 5990, 0]) await call().then(() => sim.sleep(idleMs))
}

const once = () => call()

const onPostgres = { db: postgres() }
const onRedis = { db: redis({ persistence: 'always' }) }
const onDisk = { api: { faults: true } }
const withPeer = { peer: { run: './peer.cjs' }, api: { dependsOn: ['peer'] } }

/** For each bug: its services, its test, and its affected and fixed packages if they are not NAME-old and NAME-new. */
const bugs = {
  graphile: [onPostgres, allSucceed],
  sequelize: [onPostgres, allSucceed],
  'rate-limit-postgresql': [onPostgres, allSucceed],
  postgres: [onPostgres, allSucceed],
  'pg-boss': [onPostgres, workerSurvives],
  ratelimiter: [onRedis, allAreCounted],
  ioredis5: [onRedis, allSettle],
  ioredis6: [onRedis, allSettle],
  bullmq: [onRedis, workerResumes],
  lowdb: [onDisk, keepsValue({}), ['lowdb/node']],
  'lowdb-shared': [{ api: { replicas: 2, host: 'shared' } }, twoWriters, ['lowdb/node']],
  nedb: [onDisk, keepsValue({})],
  'atomic-file': [onDisk, keepsValue({})],
  'atomic-directory': [onDisk, keepsValue({ isDurable: true }), ['atomic-order-new']],
  'atomic-order': [{}, once],
  'persist-read': [{}, once, ['node-persist']],
  'persist-write': [{}, once, ['node-persist']],
  lockfile: [{}, once, ['lockfile']],
  'proper-lockfile': [{}, once, ['proper-lockfile']],
  ws: [withPeer, allSettle],
  'socket-io': [withPeer, allSettle],
  'fetch-truncated': [withPeer, allSettle],
  'fetch-split': [withPeer, allSucceed, ['node-fetch']],
  agentkeepalive: [withPeer, survivesIdling],
}

const scenarios = Object.entries(bugs).flatMap(([BUG, [services, body, packages = [`${BUG}-old`, `${BUG}-new`]]]) =>
  packages.map((PACKAGE, index) => {
    const api = { run: './service.cjs', env: { BUG, PACKAGE }, ready: 3000, faults: false, ...services.api }
    return defineSimulation({ name: `${BUG}-${['old', 'new'][index]}`, services: { ...services, api } }, body)
  }),
)

export default defineConfig({ scenarios })
