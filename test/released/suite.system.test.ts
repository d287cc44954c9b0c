import { readFileSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { ROOT } from '../support/compiler.ts'
import { POSTGRES_BINS } from '../support/databases.ts'
import { sharedServer, startPostgres } from '../support/real-databases.ts'
import { runSuite, type SuiteRun } from './support/make-suite.ts'
import { buildAt } from './support/petrel.ts'
import { keptJson, present, releasesWith, unpackedProject } from './support/releases.ts'

const readJson = (folder: string, file: string) => JSON.parse(readFileSync(join(folder, file), 'utf8'))

describe.skipIf(POSTGRES_BINS.length === 0).each(releasesWith('suite'))('a suite that %s checked', (release) => {
  const server = sharedServer(() => startPostgres('only-4-these-tests'))
  const run = (folder: string, flags: readonly string[]) =>
    runSuite(buildAt(ROOT, { DATABASE_URL: `${server()}/postgres` }), folder, flags)

  test('has the same findings and exit code with each flag and option', () => {
    const folder = unpackedProject(release, 'suite')
    const runs: SuiteRun[] = readJson(folder, 'runs.json')
    expect(runs.map(({ flags }) => run(folder, flags))).toEqual(runs)
  })

  test('has the same findings and exit code with the flags of 1ebe0d44', () => {
    const folder = unpackedProject(release, 'suite')
    const runs = keptJson<SuiteRun[]>('1ebe0d44', 'suite-flags.json')
    expect(runs.map(({ flags }) => run(folder, flags))).toEqual(runs)
    expect(readJson(folder, 'result.json')).toMatchObject({ verdict: runs.at(-1)!.verdict })
  })

  test('passes with its baseline', () => {
    const folder = unpackedProject(release, 'suite')
    renameSync(join(folder, 'accepted.json'), join(folder, 'petrel-baseline.json'))
    expect(run(folder, [])).toMatchObject({ exitCode: 0, findings: [] })
  })

  test('has saved results that give the same findings and the same baseline', async () => {
    const folder = unpackedProject(release, 'suite')
    const { stdout } = await present.call(folder, ['findings', 'petrel-reports', '--json'])
    expect(JSON.parse(stdout)).toMatchObject(readJson(folder, 'findings.json'))
    await present.call(folder, ['accept', 'petrel-reports'])
    expect(readJson(folder, 'petrel-baseline.json')).toEqual(readJson(folder, 'accepted.json'))
  })
})
