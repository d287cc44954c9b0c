import { readFileSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { compile } from '../support/compiler.ts'
import { MONGODB_BIN, MYSQL_BINS, POSTGRES_BINS } from '../support/databases.ts'
import { EXTENDED, sample } from '../support/extended.ts'
import { sharedFolder } from '../support/temp-folder.ts'
import { unpack } from './support/archive.ts'
import { idOfEntry, type Reported, type Reports, runJobs } from './support/operations-jobs.ts'
import { archiveOf, present, distinctReleasesWith, releasesWith, SOURCE_FILES } from './support/releases.ts'
import { projectCopier } from './support/stored-project.ts'

const BINARIES: Record<string, string | undefined> = {
  postgres: POSTGRES_BINS[0],
  mysql: MYSQL_BINS[0],
  mongodb: MONGODB_BIN,
}
const ENV = {
  ...process.env,
  PETREL_POSTGRES_BIN: POSTGRES_BINS[0],
  PETREL_MYSQL_BIN: MYSQL_BINS[0],
  PETREL_MONGODB_BIN: MONGODB_BIN,
}

const runnable = (cases: Readonly<Record<string, Reported>>) =>
  Object.entries(cases).filter(([name]) => BINARIES[name.split('-')[0]!])
const jsonIn = (folder: string, file: string): object => JSON.parse(readFileSync(join(folder, file), 'utf8'))

describe.each(releasesWith('journeys'))('journeys and checks from %s', { timeout: 600_000 }, (release) => {
  const stored = sharedFolder()
  unpack(archiveOf(release, 'journeys'), stored)
  const reports = jsonIn(stored, 'reported.json') as Pick<Reports, 'bugs' | 'options'>
  const bugs = runnable(reports.bugs)
  const project = projectCopier(stored)

  test.runIf(distinctReleasesWith('journeys', SOURCE_FILES).includes(release))('type-check', () => {
    expect(compile('-p', join(project(), 'tsconfig.json'))).toEqual([])
  })

  test('the saved results give the same findings and the same baseline', async () => {
    const folder = project()
    const { stdout } = await present.call(folder, ['findings', 'petrel-reports', '--json'])
    expect(JSON.parse(stdout)).toMatchObject(jsonIn(folder, 'findings.json'))
    await present.call(folder, ['accept', 'petrel-reports'])
    expect(jsonIn(folder, 'petrel-baseline.json')).toEqual(jsonIn(folder, 'accepted.json'))
  })

  test.runIf(bugs.length > 0)('each token fails with its finding', () => {
    const replayed = bugs.filter(([name]) => EXTENDED || name.endsWith('-journey'))
    const results = runJobs(
      project(),
      replayed.map(([name, { token }]) => ({ name, regressions: [token!] })),
      ENV,
    )
    for (const [index, [name, { findings }]] of replayed.entries()) {
      // Without a summary the search never began, so it was the token that failed.
      expect(results[index]!.summary, `token of ${name}`).toBeUndefined()
      expect(results[index]!.error, `token of ${name}`).toContain(idOfEntry(findings[0]!))
    }
  })

  test.each(sample(bugs, 1))('%s passes with the baseline, and without it once it is fixed', (name, { token }) => {
    const folder = project()
    const [fixed] = runJobs(folder, [{ name, isFixed: true, isDefined: true, regressions: [token!] }], ENV)
    expect(fixed!.error).toBeUndefined()
    renameSync(join(folder, 'accepted.json'), join(folder, 'petrel-baseline.json'))
    const [accepted] = runJobs(folder, [{ name }], ENV)
    expect(accepted!.error).toBeUndefined()
    expect(Math.max(...Object.values(accepted!.summary!.known))).toBeGreaterThan(0)
  })

  test.each(sample(runnable(reports.options), 1))('%s has the same verdict', (name, { findings }) => {
    const [result] = runJobs(project(), [{ name, isFixed: true }], ENV)
    if (findings.length === 0) expect(result!.error).toBeUndefined()
    else expect(result!.findings!.flatMap(({ known }) => known)).toEqual(findings)
  })
})
