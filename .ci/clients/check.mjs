// node check.mjs SEEDS [LIBRARY…]: runs each database client under faults, every seed twice, and compares all bytes.
// With RECORD=FOLDER the runs are saved instead of repeated, and with COMPARE=FOLDER they are compared with those.
import assert from 'node:assert/strict'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { deserialize, serialize } from 'node:v8'
import { executeRun, outsidePromises, planRun } from 'petrel'
import { defineSimulation } from 'petrel/testing'
import { body, servicesFor } from './counter.mjs'

const [count, ...chosen] = process.argv.slice(2)
const { RECORD, COMPARE } = process.env
const libraries = chosen.length > 0 ? chosen : readdirSync('libraries').map((file) => basename(file, '.mjs'))
const seeds = Array.from({ length: Number(count) }, (_, index) => index + 1)

for (const name of libraries) {
  const scenario = defineSimulation({ name, services: servicesFor(name) }, body)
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
