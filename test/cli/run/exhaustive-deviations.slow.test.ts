import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { sample } from '../../support/extended.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { petrel, petrelJson } from '../support/petrel.ts'

const SET = { action: 'set', key: 'x', value: '1' }
const GET = { action: 'get', key: 'x' }
/** Each further worker compiles the same code again, and the other test files keep the cores busy. */
const ONE_WORKER = ['--jobs', '1']
const RAFT = ['run', 'raft-kv', '--exhaustive', ...ONE_WORKER]
const ELECTION = [...RAFT, '--operations', '0', '--timers', 'election']

test('without a bound, a second pass finds a lost entry, and the first pass keeps its totals', () => {
  const args = [...RAFT, '--bug', 'R15', '--nodes', '2', '--operations', '0', '--no-shrink']
  const first = petrelJson(temporaryFolder(), [...args, '--depth', '10'])
  const both = petrelJson(temporaryFolder(), args)
  expect(first).toMatchObject({ verdict: 'ok' })
  expect(first).not.toHaveProperty('secondPass')
  expect(both).toMatchObject({
    verdict: 'violated',
    violation: { property: 'durability' },
    states: first.states,
    secondPass: { verdict: 'violated', deviations: 1 },
  })
})

test.each([
  ['deviations', [...RAFT, '--deviations', '1', '--seed', '1', '--bug', 'R15']],
  ['every order', [...ELECTION, '--power-losses', '1', '--bug', 'R01']],
])('a counterexample of %s has a token for replay, report, shrink and corpus', (_name, args) => {
  const folder = temporaryFolder()
  const { token, violation } = petrelJson(folder, args)
  expect(violation.property).toBe('durability')
  expect(petrel(folder, ['replay', token])).toMatchObject({ status: 1, stdout: expect.stringContaining('REPRODUCED') })
  expect(petrel(folder, ['shrink', token]).stdout).toContain('VIOLATED durability')
  petrel(folder, ['report', token, '--output-file', 'report.html'])
  expect(existsSync(join(folder, 'report.html'))).toBe(true)
  expect(petrel(folder, ['corpus', 'add', token]).status).toBe(0)
  expect(petrel(folder, ['corpus', 'run']).status).toBe(0)
})

test.each(
  sample(
    [
      ['raft-kv', 'R06'],
      ['raft-kv', 'R21'],
      ['raft-kv', 'R23'],
      ['dht-kv', 'D06'],
      ['chord', 'CH09'],
      ['chord', 'CH13'],
    ],
    2,
  ),
)('the default workloads find %s --bug %s with one deviation', (scenario, bug) => {
  const args = ['run', scenario, '--exhaustive', '--deviations', '1', '--bug', bug, '--no-shrink', ...ONE_WORKER]
  expect(petrelJson(temporaryFolder(), args)).toMatchObject({ verdict: 'violated', token: expect.any(String) })
})

test('a pass names its deviations, its workloads, and the property that they cannot violate', () => {
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'workload.json'), `\uFEFF${JSON.stringify([SET, GET])}\r\n`)
  const { status, stdout } = petrel(folder, [
    ...RAFT,
    '--deviations',
    '1',
    '--kills',
    '0',
    '--workload',
    'workload.json',
  ])
  expect(status).toBe(0)
  expect(stdout.split('\n').slice(0, 2)).toEqual([
    'PASS raft-kv no violation in whole runs with up to 1 deviation in 3 workloads',
    '     not judged, because these operations cannot violate it: clients are served in the calm',
  ])
  expect(stdout).toMatch(
    /deviations {2}early operation, late message, lost message, duplicate, partition, pause, power loss\n/,
  )
})

test.each([
  [['--deviations', '1', '--depth', '3'], /--depth does not apply to model checking with --deviations/],
  [['--deviations', 'many'], /--deviations many: expected an integer/],
  [['--workload', '[]'], /--workload: it lists no operation/],
  [['--workload', '[{'], /--workload: it is not JSON/],
  [['--workload', 'missing.json'], /--workload: there is no file missing\.json/],
  [['--workload', '[1]', '--clients', '0'], /A workload needs at least one client/],
])('%j is refused', (args, message) => {
  expect(petrel(temporaryFolder(), [...RAFT, ...args])).toMatchObject({
    status: 64,
    stderr: expect.stringMatching(message),
  })
})
