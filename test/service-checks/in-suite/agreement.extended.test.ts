/** The same serial test is checked inside the suite, and recorded and simulated. */
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import type { OperationFinding } from '../../../service-checks/results/operation-results.ts'
import { checkJourneys, postgres, SimulationFailure } from '../../../runner/testing/index.ts'
import { pathOf } from '../search/support/cases.ts'
import { POSTGRES_BINS } from '../../support/databases.ts'
import { reservePorts } from '../../support/ports.ts'
import { sharedServer, startPostgres } from '../../support/real-databases.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { PASSWORD, sql, startPetrel, summaryOf } from './support.ts'

/** The cases with a bug that need neither timers nor kills. */
const CASES =
  `effects/attributes effects/hidden-write effects/single-use masked/big-number masked/next-slot masked/one-time-code
  masked/random-column masked/refused-but-done masked/refused-writes masked/schema-partition-view masked/share-link masked/trigger-check
  masked/wrong-parent real/consent real/find-or-create real/order-cleanup real/provision real/save-all-columns values/extend
  values/slot-from-now`.split(/\s+/)
const CORRECT = [
  'correct/id-kinds',
  'correct/optimistic',
  'correct/serializable',
  'masked/big-number',
  'masked/wrong-parent',
]
const REPEATS = 10

function idsOf(findings: readonly OperationFinding[]) {
  return [...new Set(findings.map(({ id }) => id))].sort()
}

describe.skipIf(POSTGRES_BINS.length === 0)('petrel test', { timeout: 1_800_000 }, () => {
  const server = sharedServer(() => startPostgres(PASSWORD))

  async function caseOf(name: string, isFixed: boolean) {
    const { default: spec } = await import(pathOf(name))
    const schema = typeof spec.schema === 'function' ? spec.schema(isFixed) : spec.schema
    const folder = temporaryFolder({ 'package.json': '{}' })
    const env = { CASE: name, FIXED: isFixed ? '1' : '0' }
    const variables = { ...env, DATABASE_URL: `${server()}/service`, PORT: String(await reservePorts(1)) }
    const petrel = async (...args: string[]) => {
      for (const verb of ['DROP DATABASE IF EXISTS', 'CREATE DATABASE'])
        await sql(`${server()}/postgres`, `${verb} service`)
      await sql(variables.DATABASE_URL, schema)
      return await startPetrel(folder, [...args, '--', 'node', pathOf('../support/serial-test')], variables).ended
    }
    const services = { api: { run: pathOf('service'), env }, db: postgres({ schema, binaries: POSTGRES_BINS[0] }) }
    return { petrel, simulate: () => checkJourneys({ services, journeys: join(folder, 'journeys') }) }
  }

  test.each(CASES)('finds in %s what simulation finds', async (name) => {
    const { petrel, simulate } = await caseOf(name, false)
    const { record, stderr } = summaryOf(await petrel('test', '--json'))
    await petrel('record')
    const simulated = await simulate().then(
      () => [],
      (error) => (error instanceof SimulationFailure ? error.findings : Promise.reject(error)),
    )
    expect(idsOf(record.findings), `${stderr}`).toEqual(idsOf(simulated))
  })

  test.each(CORRECT)('passes the correct %s every time', async (name) => {
    const { petrel } = await caseOf(name, true)
    for (let run = 0; run < REPEATS; run++) {
      const { code, findings, record, stderr } = summaryOf(await petrel('test', '--json'))
      expect([code, findings, record.problems], `${stderr}`).toEqual([0, [], []])
    }
  })
})
