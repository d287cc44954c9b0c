// node check.mjs SEEDS [LIBRARY…]: runs each database client under faults, every seed twice, and compares all bytes.
// With RECORD=FOLDER the runs are saved instead of repeated, and with COMPARE=FOLDER they are compared with those.
import assert from 'node:assert/strict'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { deserialize, serialize } from 'node:v8'
import { executeRun, outsidePromises, planRun } from 'petrel'
import { defineSimulation, mongodb, mysql, postgres, redis } from 'petrel/testing'

const [count, ...chosen] = process.argv.slice(2)
const { RECORD, COMPARE } = process.env
const libraries = chosen.length > 0 ? chosen : readdirSync('libraries').map((file) => basename(file, '.mjs'))
const seeds = Array.from({ length: Number(count) }, (_, index) => index + 1)
const schema = 'CREATE TABLE counter (id int PRIMARY KEY, n int); INSERT INTO counter VALUES (1, 0)'
// Releases the locks of a client that has lost power.
const settings = { idle_in_transaction_session_timeout: '5s' }

function databaseFor(name) {
  if (name.startsWith('mysql')) return mysql({ schema, settings: { wait_timeout: 30 } })
  if (name.startsWith('mongo')) return mongodb({ schema: [{ insert: 'counters', documents: [{ _id: 1, n: 0 }] }] })
  return /redis|bullmq/.test(name) ? redis({ persistence: 'always' }) : postgres({ schema, settings })
}

async function increment() {
  const response = await fetch('http://api:3000', { method: 'POST', signal: AbortSignal.timeout(15_000) })
  if (!response.ok) throw new Error(await response.text())
  return Number(await response.text())
}

async function body(sim) {
  const outcomes = await sim.withFaults(() => Promise.allSettled([increment(), increment(), increment()]))
  const values = outcomes.filter(({ status }) => status === 'fulfilled').map(({ value }) => value)
  assert.equal(new Set(values).size, values.length, `An increment was lost: ${values}`)
  const last = await sim.eventually(increment, { timeout: '3m' })
  assert.ok(last > Math.max(0, ...values), `The counter is ${last} after ${values}`)
}

for (const name of libraries) {
  const db = databaseFor(name)
  const scenario = defineSimulation(
    { name, services: { db, api: { run: './service.mjs', env: { LIBRARY: name } } } },
    body,
  )
  await scenario.prepare?.()
  const run = (seed) => executeRun(scenario, planRun(scenario, seed, scenario.defaults), { verify: true })
  const first = COMPARE ? deserialize(readFileSync(`${COMPARE}/${name}`)) : await outsidePromises(() => seeds.map(run))
  if (RECORD) {
    writeFileSync(
      `${RECORD}/${name}`,
      serialize(
        first.map(({ contents, traceHash, violations, verdict }) => ({ contents, traceHash, violations, verdict })),
      ),
    )
    continue
  }
  // The reverse order exposes state that one run leaves to the next.
  const second = await outsidePromises(() => seeds.toReversed().map(run).toReversed())
  const problems = first.flatMap(({ contents, traceHash, violations, verdict }, index) => {
    assert.ok(contents.length > 0, 'The run did not hash its contents.')
    const isSame = isDeepStrictEqual(contents, second[index].contents) && traceHash === second[index].traceHash
    if (!isSame) return [`  seed ${seeds[index]} differs between its two runs\n`]
    return verdict === 'ok' ? [] : [`  seed ${seeds[index]}: ${violations[0]?.summary ?? verdict}\n`]
  })
  const faulty = second.filter(({ faults }) => Object.keys(faults).length > 0).length
  assert.ok(faulty > 0, `No run of ${name} had a fault.`)
  process.stdout.write(
    `${name}: ${seeds.length - problems.length} of ${seeds.length} seeds pass and repeat, ${faulty} with faults\n${problems.join('')}`,
  )
  if (problems.length > 0) process.exitCode = 1
}
