import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { spawnSync } from '../support/child-process.ts'
import { compile } from '../support/compiler.ts'
import { POSTGRES_BINS } from '../support/databases.ts'
import { sample } from '../support/extended.ts'
import { sharedFolder } from '../support/temp-folder.ts'
import { unpack } from './support/archive.ts'
import { idOfEntry, type Job, type JobResult, type Reported, type Reports, runJobs } from './support/operations-jobs.ts'
import { archiveOf, distinctReleasesWith, releasesWith, SOURCE_FILES } from './support/releases.ts'
import { projectCopier } from './support/stored-project.ts'

const ENV = { ...process.env, PETREL_POSTGRES_BIN: POSTGRES_BINS[0] }
const NEVER_SEEN = 'race: absent || absent'
const BANK_STATUS = 'lost: pay (error status at bank) in bank/POST /charges'
/** These archived cases ignore the status of their fake, even when fixed. Releases up to 0.4 did not find that bug. */
const UNCHECKED_STATUSES: Readonly<Record<string, string>> = {
  'memory-stall': BANK_STATUS,
  'postgres-stall': BANK_STATUS,
  'memory-fakes': BANK_STATUS,
  'postgres-atLeastOnce': 'lost: pay (error status at mail) in mail/POST /receipts',
}

type Case = readonly [name: string, reported: Reported]

function runnable(cases: Readonly<Record<string, Reported>>): readonly Case[] {
  return Object.entries(cases).filter(([name]) => POSTGRES_BINS.length > 0 || !name.startsWith('postgres'))
}

function expectPass(result: JobResult | undefined): void {
  expect(result?.error).toBeUndefined()
  const list = expect.any(Array)
  expect(result!.summary).toMatchObject({
    runs: expect.any(Number),
    faults: { tried: expect.any(Number), possible: expect.any(Number) },
    known: expect.any(Object),
    untestedWrites: list,
    statuses: list,
    exits: list,
    neverCalled: list,
    notes: list,
    warnings: list,
  })
}

/** The entry as releases up to 0.9 wrote it. They took an error status for a loss, and left out the fault of a crash. */
function formerEntry(entry: string): string {
  if (!entry.startsWith('crash: ')) return entry.replace('error status at', 'loss at')
  return entry.replace(/, (?:(?:loss|error status|stall) at \S+|kill|leak|retry)\)$/, ')')
}

/** Takes the upgrade step: an entry is replaced by those that the report now offers for the same finding. */
function acceptAgain(entries: readonly string[], { findings = [] }: JobResult): readonly string[] {
  const offered = findings.flatMap(({ known }) => known)
  return entries.flatMap((entry) => {
    const successors = offered.filter((one) => formerEntry(one) === entry)
    return successors.length > 0 ? successors : [entry]
  })
}

/** Whether each entry of `known` occurred. */
function occurrences({ summary }: JobResult): Record<string, boolean> {
  const entries = Object.entries(summary!.known).filter(([entry]) => entry !== BANK_STATUS)
  return Object.fromEntries(entries.map(([entry, count]) => [entry, count > 0]))
}

describe.each(releasesWith('operations'))('checks of operations from %s', { timeout: 600_000 }, (release) => {
  const stored = sharedFolder()
  unpack(archiveOf(release, 'operations'), stored)
  const reports = JSON.parse(readFileSync(join(stored, 'reported.json'), 'utf8')) as Reports
  const bugs = runnable(reports.bugs)
  const project = projectCopier(stored)

  const run = (...jobs: readonly Job[]): readonly JobResult[] =>
    runJobs(
      project(),
      jobs.map((job) =>
        job.name in UNCHECKED_STATUSES ? { ...job, known: [...(job.known ?? []), UNCHECKED_STATUSES[job.name]!] } : job,
      ),
      ENV,
    )

  test.runIf(distinctReleasesWith('operations', SOURCE_FILES).includes(release))('type-check', () => {
    expect(compile('-p', join(project(), 'tsconfig.json'))).toEqual([])
  })

  test.each([...sample(bugs, 2), ...sample(runnable(reports.scripts), 1)])(
    'the token of %s fails with the same finding, and passes once the bug is fixed',
    (name, { token, findings }) => {
      const [buggy, fixed] = run({ name, regressions: [token!] }, { name, isFixed: true, regressions: [token!] })
      expect(buggy!.error).toContain(idOfEntry(findings[0] ?? 'symptom seen'))
      // Without a summary the search never began, so it was the token that failed.
      expect(buggy!.summary).toBeUndefined()
      expectPass(fixed)
    },
  )

  test.each(sample(bugs, 1))('"known" accepts the findings of %s', (name, { findings, token }) => {
    // A pattern is matched against the id of a finding, which the newer entries for crashes do not contain.
    const patterns = findings.map((entry) => {
      const source = idOfEntry(entry)
        .replaceAll(/[.|()]/g, '\\$&')
        .replace(/\d+$/, '\\d+')
      return new RegExp(`^${source.replace(/ during .*/, '.*')}$`)
    })
    const [byPattern, unaccepted] = run(
      { name, known: patterns.map(({ source }) => ({ pattern: source })), isDefined: true },
      { name, known: [NEVER_SEEN] },
    )
    const entries = acceptAgain(findings, unaccepted!)
    const [byText] = run({ name, known: [...entries, NEVER_SEEN], regressions: [token!] })
    expectPass(byText)
    expect(occurrences(byText!)).toEqual({
      ...Object.fromEntries(entries.map((id) => [id, true])),
      [NEVER_SEEN]: false,
    })
    expectPass(byPattern)
    expect(occurrences(byPattern!)).toEqual(Object.fromEntries(patterns.map((pattern) => [String(pattern), true])))
    expect(unaccepted!.error).toMatch(/^FAIL /)
  })

  test.each(sample(runnable(reports.options), 1))('%s has the same verdict', (name, { findings }) => {
    for (const result of run({ name, isFixed: true }, { name, isFixed: true, isDefined: true })) {
      if (findings.length === 0) expectPass(result)
      for (const id of findings) expect(result.error).toContain(id)
    }
  })

  test.each(sample(bugs, 1))('the command line reproduces the token of %s', (_name, { token }) => {
    const args = ['node_modules/petrel/dist/cli.js', 'replay', token!, '--json']
    const { status, stdout } = spawnSync(process.execPath, args, { cwd: project(), env: ENV, encoding: 'utf8' })
    expect([status, JSON.parse(stdout).outcome]).toEqual([1, 'reproduced'])
  })
})
