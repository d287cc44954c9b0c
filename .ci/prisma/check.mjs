// node check.mjs [PROVIDER…]: generates clients with the installed Prisma, and runs them unmodified in simulation.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { test } from 'node:test'
import { executeRun, outsidePromises, planRun } from 'petrel'
import { checkOperations, defineSimulation, mysql, postgres, simulation } from 'petrel/testing'

const known = (code) => `PrismaClientKnownRequestError ${code}`
const EXPECTED = {
  types: 'same',
  nested: [1, 2],
  batch: [{ id: 1, balance: 101 }, 3],
  extension: 4,
  raw: [{ balance: 100 }],
  ownArrays: 'lists',
  rollback: 100,
  duplicate: known('P2002'),
  foreignKey: known('P2003'),
  missing: known('P2025'),
  badSql: known('P2010'),
  expired: known('P2028'),
  conflict: known('P2034'),
  deadlock: known('P2034'),
  poolTimeout: known('P2024'),
  maxWait: known('P2028'),
  wholePool: 3,
  reconnect: 3,
  unreachable: 'PrismaClientInitializationError P1001',
  noDatabase: 'PrismaClientInitializationError P1003',
}
const LISTS = ['zoned DateTime @db.Timestamptz(3)', 'uuids String[] @db.Uuid', 'texts String[]', 'numbers Int[]']
  .concat('moments DateTime[]', 'blobs Bytes[]', 'colours Colour[]', 'documents Json[]')
  .join('\n')
const URLS = { postgresql: 'postgresql://postgres@db/postgres?schema=shop', mysql: 'mysql://root@db/test' }

function generate(provider, models) {
  const head = `generator client {\n provider = "prisma-client-js"\n output = "./generated/${provider}"\n}
    datasource db {\n provider = "${provider}"\n url = env("DATABASE_URL")\n}\n`
  writeFileSync('schema.prisma', head + models)
  // With a file in place of each native engine, Prisma downloads none. The simulation does not need them.
  writeFileSync('no-engine', '', { mode: 0o755 })
  const engines = {
    PRISMA_QUERY_ENGINE_LIBRARY: resolve('no-engine'),
    PRISMA_SCHEMA_ENGINE_BINARY: resolve('no-engine'),
  }
  const env = { ...process.env, ...engines, CHECKPOINT_DISABLE: '1' }
  execFileSync(process.execPath, ['node_modules/prisma/build/index.js', 'generate'], { env })
}

const post = (route) => fetch(`http://api:3000/${route}`, { method: 'POST' })
const call = async (route) => (await post(route)).json()
const quiet = { onSummary: () => {} }

for (const provider of process.argv.length > 2 ? process.argv.slice(2) : Object.keys(URLS)) {
  const models = readFileSync('models.prisma', 'utf8')
  generate(provider, provider === 'mysql' ? models : models.replace('// LISTS', LISTS))
  const services = {
    db: (provider === 'mysql' ? mysql : postgres)({ schema: readFileSync(`${provider}.sql`, 'utf8') }),
    api: { run: './api.cjs', env: { PROVIDER: provider, DATABASE_URL: URLS[provider] } },
  }

  await test(`${provider}: results and error codes`, async () => {
    const found = {}
    await simulation({ services, runs: 1, ...quiet }, async () => {
      for (const route of Object.keys(EXPECTED)) found[route] = await call(route)
    })
    assert.deepEqual(found, EXPECTED)
  })

  await test(`${provider}: a database that restarts fails the open transaction, and no later query`, () =>
    simulation({ services, runs: 1, ...quiet }, async (sim) => {
      const pending = call('slowTransaction')
      await sim.sleep('1s')
      await sim.service('db').kill()
      assert.equal(await pending, known('P1017'))
      await sim.settle()
      assert.equal(await call('count'), 2)
    }))

  await test(`${provider}: a lost update is found, and its fix passes`, async () => {
    const racy = checkOperations({ services, operations: { pay: () => post('racyDeposit') }, ...quiet })
    await assert.rejects(racy, /race: pay \|\| pay/)
    await checkOperations({ services, operations: { pay: () => post('deposit') }, ...quiet })
  })

  await test(`${provider}: runs with faults repeat byte for byte`, async () => {
    const scenario = defineSimulation({ name: provider, services }, (sim) =>
      sim.withFaults(['network'], () => sim.allSettled([call('deposit'), call('types'), call('deposit')])),
    )
    await scenario.prepare()
    const run = (seed) => {
      const { contents, traceHash } = executeRun(scenario, planRun(scenario, seed, scenario.defaults), { verify: true })
      assert.ok(contents.length > 0)
      return { contents, traceHash }
    }
    const first = await outsidePromises(() => [1, 2, 3].map(run))
    assert.deepEqual(await outsidePromises(() => [3, 2, 1].map(run).toReversed()), first)
  })
}

await test('mongodb: the first error says that it cannot run', async () => {
  generate('mongodb', 'model Account {\n id Int @id @map("_id")\n}')
  const services = { api: { run: './api.cjs', env: { PROVIDER: 'mongodb', DATABASE_URL: 'mongodb://db/test' } } }
  const result = simulation({ services, runs: 1 }, () => call('count'))
  await assert.rejects(result, /Prisma's native engine for mongodb can't run/)
})
