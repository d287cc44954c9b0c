/** The advice, the grouping and the cost of `petrel test`. Each file of `audit/` has the shape of a real backend's route. */
import { cpSync, readFileSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { ROOT } from '../../support/compiler.ts'
import { MONGODB_BIN, POSTGRES_BINS } from '../../support/databases.ts'
import { EXTENDED } from '../../support/extended.ts'
import { sharedServer, startMongodb, startPostgres } from '../../support/real-databases.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { PASSWORD, startPetrel, summaryOf } from './support.ts'

async function run(name: string, variables: Record<string, string>, rules = {}, options: string[] = []) {
  const folder = temporaryFolder({ 'package.json': '{}', 'petrel-test.json': JSON.stringify(rules) })
  for (const path of ['mature/kit.mjs', 'audit'])
    cpSync(join(import.meta.dirname, path), join(folder, path), { recursive: true })
  symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'))
  const args = ['test', '--output-file', 'result.json', ...options, '--', 'node', `audit/${name}.mjs`]
  const ended = await startPetrel(folder, args, variables).ended
  const summary = summaryOf({ ...ended, stdout: readFileSync(join(folder, 'result.json'), 'utf8') })
  return { ...summary, report: ended.stdout.replaceAll(/\s+/g, ' ') }
}

describe.skipIf(POSTGRES_BINS.length === 0)('petrel test', { timeout: 300_000 }, () => {
  const server = sharedServer(() => startPostgres(PASSWORD))
  const check = (name: string, variables = {}, rules = {}, options: string[] = []) =>
    run(name, { DATABASE_URL: `${server()}/postgres`, ...variables }, rules, options)

  test.each(EXTENDED ? [{}, { TEXT: '1' }] : [{}])('offers no unique index on a parent key, with %j', async (form) => {
    const { report } = await check('replace-children', form)
    expect(report).toContain('locking the parent row, to which areas.courier_id refers')
    expect(report).toContain('If rows of vans may never share their courier_id, a unique index fixes this')
    expect(report).not.toContain('CREATE UNIQUE INDEX')
  })

  test.runIf(EXTENDED)('passes a list whose parent is locked', async () => {
    expect(await check('replace-children', { LOCK: '1' }, {}, ['--route', 'PUT *'])).toMatchObject({ code: 0 })
  })

  test('races two rows of one parent that fixtures have made', async () => {
    const { code, report } = await check('two-drafts', { DRAFTS: '7, 8, 7' })
    expect([code, report]).toEqual([1, expect.stringContaining('POST /pages/3/publish')])
    expect(await check('two-drafts', { DRAFTS: '7, 8, 7', LOCK: '1' })).toMatchObject({
      code: 0,
      outcome: { withoutSiblings: [] },
    })
  })

  test('says that it has found no second row', async () => {
    const { code, report } = await check('two-drafts', { DRAFTS: '7' })
    expect([code, report]).toEqual([0, expect.stringContaining('No race of two rows with one parent was tried')])
  })

  test.each(['200', '412'])('finds a write that is not awaited before a %s, and accepts it', async (STATUS) => {
    const { findings, obstacles, record } = await check('unawaited-write', { STATUS })
    expect([findings, obstacles]).toEqual([expect.arrayContaining(['race: POST /knock || background']), []])
    const known = record.findings.flatMap((finding) => finding.known)
    expect((await check('unawaited-write', { STATUS }, { known })).obstacles).toEqual([])
  })

  test.runIf(EXTENDED)('has no such finding once the write is awaited', async () => {
    const { findings } = await check('unawaited-write', { STATUS: '412', AWAIT: '1' })
    expect(findings).not.toContain('race: POST /knock || background')
  })

  test('has one error for each cause, at a line of its own', async () => {
    const { record, report } = await check('one-helper', {}, {}, ['--trials', 'faults'])
    expect(record.findings.map(({ related, location }) => [related.operations!.length, location!.code]).sort()).toEqual(
      [
        [1, "await tell('colour')"],
        [1, "await tell('size')"],
        [3, 'await tell(action)'],
      ],
    )
    expect(report).toContain('The write to feed bypasses the open transaction')
  })

  test('blames a refused COMMIT that is ignored, and shows the lost state before the times', async () => {
    const { record, report } = await check('commit-refused')
    expect(record.findings).toMatchObject([
      { check: 'race', pattern: 'ignored commit error', location: { code: expect.stringContaining('COMMIT') } },
    ])
    expect(record.findings[0]!.related.ids).toContain('lost: POST /orders/:id/cancel')
    expect(report).toMatch(/Expected: orders.state = "cancelled".*ERROR 40001.*retry the transaction/)
  })

  test('shows a route whose warnings are accepted as known', async () => {
    const options = ['--trials', 'faults']
    const { record } = await check('two-mocks', {}, {}, options)
    const known = record.findings.flatMap((finding) => finding.known)
    expect(known).toEqual(known.map(() => expect.stringContaining('(warning)')))
    // Version 0.7 named both mocks by their file.
    const released = known.map((entry) => entry.replace(/ in mocks.* \(/, ' in mocks/mock in two-mocks ('))
    const { findings, report } = await check('two-mocks', {}, { known: released }, options)
    expect([findings, report]).toEqual([[], expect.stringMatching(/POST \/activate \d+ trials known/)])
    expect(report).not.toContain('did not occur')
  })

  test('gives pairs no more runs than single routes, and says what is left', async () => {
    const { code, stderr, report, outcome } = await check('many-routes')
    const searches = [...stderr.matchAll(/checked (.*) in (\d+) runs/g)]
    const pairs = searches.filter(([, title]) => title!.includes('||'))
    const sumRuns = (some: typeof searches) => some.reduce((sum, [, , runs]) => sum + Number(runs), 0)
    expect([code, searches.length - pairs.length, pairs.length + outcome.skippedPairs!]).toEqual([0, 6, 15])
    expect(2 * sumRuns(pairs)).toBeLessThanOrEqual(sumRuns(searches))
    expect(report).toContain(`left ${outcome.skippedPairs} pairs for --thorough`)
    expect(stderr).toMatch(/about \d+ \w+ left for 5 more routes/)
  })

  test('only asks about a batch that names the items that have failed, unless one is half done', async () => {
    const { code, report } = await check('batch', {}, {}, ['--trials', 'faults'])
    expect([code, report]).toEqual([2, expect.stringMatching(/Guess \(error body\).* is 200 \{data.errors.0: \d/)])
    expect(await check('batch', { BUG: '1' }, {}, ['--trials', 'faults'])).toMatchObject({ code: 1 })
  })

  test('names each anonymous mock, and keeps the entries that name them by their file', async () => {
    const races = ['--trials', 'races']
    const { record } = await check('two-mocks', {}, {}, races)
    expect(record.findings[0]!.differences.map(({ table }) => table).sort()).toEqual([
      'mocks/mock in two-mocks.notify',
      'mocks/mock in two-mocks.restore',
    ])
    const known = ['race: POST /activate || POST /activate in mocks/mock in two-mocks']
    for (const rules of [{ known }, { ignore: ['mocks/mock in two-mocks'] }])
      expect(await check('two-mocks', {}, rules, races)).toMatchObject({ code: 0 })
  })
})

test.runIf(MONGODB_BIN)('petrel test names an index that the tests have dropped', { timeout: 300_000 }, async () => {
  const DATABASE_URL = await startMongodb()
  const { record, report } = await run('dropped-index', { DATABASE_URL })
  expect(record.findings).toMatchObject([
    { remedies: [], location: { code: expect.stringContaining('await logged(') } },
  ])
  expect(report).toContain("The tests have dropped the application's unique index on accounts (email)")
  expect(await run('dropped-index', { DATABASE_URL, KEEP: '1' })).toMatchObject({
    code: 0,
    outcome: { droppedIndexes: [] },
  })
})
