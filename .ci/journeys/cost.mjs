// node cost.mjs REQUESTS [PER_JOURNEY]: prints the CPU time of checking that many requests to 20 routes.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { checkJourneys, postgres } from 'petrel/testing'
import { treeCpuSeconds } from '../../bench/operations/cpu.ts'

const TABLES = ['notes', 'tasks', 'teams', 'polls', 'links']
const ROUTES = 4 * TABLES.length
const [total, perJourney = ROUTES] = process.argv.slice(2).map(Number)

let state = 1
/** The generator of Park and Miller, so that each call measures the same journeys. */
const below = (limit) => (state = (state * 48_271) % 2_147_483_647) % limit

/** Each route once. The tables take turns at random, so that no two rounds pass through the same states. */
function roundOf(round) {
  const queues = TABLES.map((table) => {
    const [as, json] = [`${table}${round}`, { name: `name ${below(1000)}` }]
    const path = `/${table}/{{${as}.body.id}}`
    return [
      { as, method: 'POST', path: `/${table}`, json },
      { method: 'PUT', path, json: { name: `other ${below(1000)}` } },
      { method: 'PATCH', path, json: {} },
      { method: 'DELETE', path, json: {} },
    ]
  })
  return Array.from({ length: ROUTES }, () => {
    const open = queues.filter(({ length }) => length > 0)
    return { ...open[below(open.length)].shift(), status: 200 }
  })
}

const journeys = mkdtempSync(join(tmpdir(), 'journeys-'))
for (let index = 0; index < total / perJourney; index++) {
  const requests = Array.from({ length: perJourney / ROUTES }, (_, round) => roundOf(round + 1)).flat()
  const fixtures = { postgres: { tables: { notes: [{ id: 1000, name: `fixture ${index}`, votes: 0 }] } } }
  writeFileSync(join(journeys, `${index}.json`), JSON.stringify({ version: 1, fixtures, requests }))
}
const schema = TABLES.map((table) => `CREATE TABLE ${table} (id serial PRIMARY KEY, name text, votes int DEFAULT 0)`)
try {
  await checkJourneys({
    services: {
      db: postgres({ schema: schema.join(';') }),
      api: { run: './api.mjs', env: { DATABASE_URL: 'postgres://postgres@db/postgres' } },
    },
    journeys,
    onSummary: ({ journeys: { checked, replayed } }) =>
      process.stdout.write(`${replayed} requests, ${checked.length} routes: ${Math.round(treeCpuSeconds())} CPU s\n`),
  })
} finally {
  rmSync(journeys, { recursive: true })
}
