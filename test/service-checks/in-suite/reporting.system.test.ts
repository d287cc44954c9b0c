import { cpSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { ROOT } from '../../support/compiler.ts'
import { POSTGRES_BINS, REDIS_BIN } from '../../support/databases.ts'
import { EXTENDED, sample } from '../../support/extended.ts'
import { sharedServer, startPostgres, startRedis } from '../../support/real-databases.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { PASSWORD, sql, startPetrel, summaryOf } from './support.ts'

describe.skipIf(POSTGRES_BINS.length === 0)('the report of petrel test', { timeout: 300_000 }, () => {
  const server = sharedServer(() => startPostgres(PASSWORD))
  let databaseCount = 0

  /** With `triesKnown`, a second run must pass with the entries that the first has offered. */
  async function check(name: string, { variables = {}, triesKnown = EXTENDED } = {}) {
    const folder = temporaryFolder({ 'package.json': '{}' })
    for (const file of ['mature/kit.mjs', `reporting/${name}.mjs`])
      cpSync(join(ROOT, 'test/service-checks/in-suite', file), join(folder, file))
    symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'))
    const database = `report_${++databaseCount}`
    await sql(`${server()}/postgres`, `CREATE DATABASE ${database}`)
    const env = { DATABASE_URL: `${server()}/${database}`, PETREL_REPORT_DIR: join(folder, 'reports'), ...variables }
    const run = async () =>
      summaryOf(await startPetrel(folder, ['test', '--json', '--', 'node', `reporting/${name}.mjs`], env).ended)

    const { record } = await run()
    const pageName = readdirSync(env.PETREL_REPORT_DIR).find((file) => file.endsWith('.html'))!
    const page = readFileSync(join(env.PETREL_REPORT_DIR, pageName), 'utf8')
    if (triesKnown) {
      const known = record.findings.flatMap((finding) => finding.known)
      writeFileSync(join(folder, 'petrel-test.json'), JSON.stringify({ known }))
      expect(await run()).toMatchObject({ code: 0, findings: [] })
    }
    const texts = record.findings.map(({ text }) => text.replaceAll(/\s+/g, ' '))
    return { ...record, page, texts }
  }

  test('shows every damage of one cause, the worst first', async () => {
    const { texts } = await check('worst-damage')
    expect(texts).toEqual([expect.stringMatching(/Received: .*purses.cents = 10000.*Also: fees.cents = 60/)])
  })

  test('separates two bugs behind one lookup, and blames no write that never changes a row', async () => {
    const { findings } = await check('shared-lookup')
    const writes = findings.map(({ cause }) => cause!.steps.find(({ role }) => role === 'relying write')!.text)
    expect(writes.sort()).toEqual([
      "DELETE FROM codes WHERE name = 'link'",
      "UPDATE codes SET tries = 1 WHERE name = 'pin'",
    ])
  })

  const FIXES: [applied: string, remaining: string[]][] = [
    ['', ['checked-commit', 'one-transaction']],
    ['transaction', ['checked-commit']],
    ['status', ['one-transaction']],
  ]
  test.each(sample(FIXES, 1))(
    'separates a false refusal from a partial write, after the fix %j',
    async (FIX, kinds) => {
      const { findings } = await check('false-refusal', { variables: { FIX } })
      expect(findings.map(({ remedies }) => remedies[0]?.kind).sort()).toEqual(kinds)
    },
  )

  test('has one finding for an error that two routes swallow', async () => {
    const { findings, texts } = await check('swallowed-error')
    expect(findings).toMatchObject([
      { pattern: 'swallowed error', location: { code: expect.stringContaining('.catch(') } },
    ])
    expect(texts[0]).toMatch(/COMMIT was answered with ROLLBACK.*sizes: missing row/)
  })

  test('names an empty transaction, what remains, and the routes without a test', async () => {
    const { texts, routeCoverage, page } = await check('empty-transaction')
    expect(texts[0]).toContain('remains: products.stock = 8 (id 1, was 10)')
    expect(texts[0]).toContain('The transaction was empty')
    expect(routeCoverage).toEqual({ declared: 3, unreached: ['DELETE /shops/:id/items/:id', 'PUT /admin/settings'] })
    expect(page).toMatch(/no test reaches 2 of 3 writing routes.*<li>PUT \/admin\/settings/s)
  })

  test.runIf(REDIS_BIN)('shows a BullMQ job as one effect, whose loss is an error whatever it holds', async () => {
    const { findings, texts } = await check('queued-job', { variables: { REDIS_URL: await startRedis(PASSWORD) } })
    expect(findings.map(({ id, severity }) => [id, severity]).sort()).toEqual([
      ['half done: POST /sales', 'error'],
      ['lost: POST /payouts', 'error'],
      ['lost: POST /visits', 'error'],
    ])
    expect(texts[2]).toMatch(/missing job "receipt" in the queue "work".*send the job "receipt"/)
    expect(texts[2]).not.toContain('bull:work:wait')
  })

  test('has no secret of a row or a provider, and a mask for each secret', async () => {
    const report = await check('secrets', { triesKnown: true })
    expect(report.findings).toHaveLength(2)
    expect(JSON.stringify(report).match(/.{0,60}ZQ\w+/g)).toBeNull()
    const { remainingChanges, trial } = report.findings.find(({ id }) => id === 'half done: POST /resets')!
    const { now, serial } = remainingChanges![0]!
    expect(new Set(JSON.stringify([now, serial, trial.requests]).match(/secret-\d+/g)).size).toBe(3)
  })
})
