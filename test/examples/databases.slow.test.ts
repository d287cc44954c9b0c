import { readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { describe, expect, test } from 'vitest'
import type { JsonTestResults } from 'vitest/node'
import { spawnSync } from '../support/child-process.ts'
import { ROOT } from '../support/compiler.ts'
import { MONGODB_BIN, POSTGRES_BINS, REDIS_BIN } from '../support/databases.ts'
import { temporaryFolder } from '../support/temp-folder.ts'
import { EXTENDED, sample, sized } from '../support/extended.ts'

const SYMPTOMS = {
  'dual-write': /expected \[\] to include 'o1'/,
  'lost-commit': /to include 1[1-9]\d/,
  'lost-update': /expected \[ \{ stock: \d \} \]/,
  'repeated-job': /balance: [468]0/,
  'write-skew': /expected \[\] to have a length of 1/,
}

const CHOSEN = sample(Object.entries(SYMPTOMS), 1)
const NAMES = CHOSEN.map(([name]) => name)

/** Runs the examples as their README says, and returns the status or the failure message of each. */
function runExamples(version: 'bug' | 'fix', runs: number, names = NAMES): Record<string, string> {
  const folder = temporaryFolder()
  const output = join(folder, 'results.json')
  const { VITEST: _inside, ...inherited } = process.env
  const servers = {
    PETREL_POSTGRES_BIN: POSTGRES_BINS[0],
    PETREL_REDIS_BIN: REDIS_BIN,
    PETREL_MONGODB_BIN: MONGODB_BIN,
  }
  const options = ['--maxWorkers=1', '--no-isolate', '--reporter=json', `--outputFile=${output}`]
  spawnSync(
    process.execPath,
    [join(ROOT, 'node_modules/vitest/vitest.mjs'), 'run', ...names, '-t', version, ...options],
    {
      cwd: join(ROOT, 'examples/databases'),
      env: { ...inherited, ...servers, PETREL_RUNS: `${runs}`, PETREL_REPORT_DIR: folder },
    },
  )
  const { testResults } = JSON.parse(readFileSync(output, 'utf8')) as JsonTestResults
  return Object.fromEntries(
    testResults.map(({ name, message, assertionResults }) => {
      const result = assertionResults.find(({ title }) => title.startsWith(version))
      return [
        basename(name, '.test.ts'),
        (result?.failureMessages?.[0] ?? result?.status ?? message).replaceAll(/\s+/g, ' '),
      ]
    }),
  )
}

describe.skipIf(POSTGRES_BINS.length === 0 || REDIS_BIN === '')('the database examples', { timeout: 300_000 }, () => {
  test('each bug is found within 100 runs', () => {
    const results = runExamples('bug', 100)
    for (const [name, symptom] of CHOSEN) expect(results[name]).toMatch(symptom)
  })

  test.runIf(EXTENDED && MONGODB_BIN !== '')('a failover loses a write that only the primary has', () => {
    expect(runExamples('bug', 3, ['lost-failover'])['lost-failover']).toContain("{ _id: 'o2' }")
  })

  test.runIf(MONGODB_BIN !== '')('a failover keeps a write that a majority has acknowledged', () => {
    expect(runExamples('fix', sized(1, 3), ['lost-failover'])).toEqual({ 'lost-failover': 'passed' })
  })

  test('a stale read and a lost lock are found, and their fixes pass', () => {
    const names = ['stale-read', 'lost-lock']
    expect(runExamples('bug', 20, names)).toEqual({
      'stale-read': expect.stringContaining('1. race: create || replica lag'),
      'lost-lock': expect.stringMatching(/length of 1 but got 2.*cache fails over/),
    })
    if (EXTENDED) expect(runExamples('fix', 100, names)).toEqual({ 'stale-read': 'passed', 'lost-lock': 'passed' })
  })

  test('each fix passes', () => {
    expect(runExamples('fix', sized(5, 15))).toEqual(Object.fromEntries(NAMES.map((name) => [name, 'passed'])))
  })
})
