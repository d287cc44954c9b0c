import { expect, test } from 'vitest'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { petrel, petrelJson } from '../support/petrel.ts'

const ELECTION = ['run', 'raft-kv', '--exhaustive', '--operations', '0', '--timers', 'election']

test('--exhaustive checks a bounded model and reports its states', () => {
  const args = [...ELECTION, '--nodes', '2', '--depth', '3']
  expect(petrelJson(temporaryFolder(), args)).toMatchObject({
    schema: 1,
    command: 'run',
    exhaustive: true,
    scenario: 'raft-kv',
    verdict: 'ok',
    explored: 'depth',
    depth: 3,
    states: expect.any(Number),
    steps: expect.any(Number),
    terminalStates: 0,
    statesPerSecond: expect.any(Number),
    settings: { nodes: 2, clients: 1, operations: 0 },
    bounds: { depth: 3, timeouts: 1, timers: ['election'], network: 'unordered' },
    notJudged: expect.arrayContaining(['linearizable', 'a leader is known to a majority']),
  })
  expect(petrel(temporaryFolder(), args)).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/^PASS raft-kv no violation up to depth 3 with 2 servers, 1 client, 0 operations\n/),
  })
})

test('a violation is reported with its shortest path and exit code 1', () => {
  const { status, stdout } = petrel(temporaryFolder(), [...ELECTION, '--nodes', '2', '--bug', 'R14'])
  expect(status).toBe(1)
  expect(stdout).toMatch(/^FAIL raft-kv --bug R14 > election safety: n1 and n2 both lead in term 1\n/)
  expect(stdout).toMatch(
    /4 steps lead to the violation, by the shortest path\n\s+1 {2}n1 times out: election {2,}became candidate/,
  )
  expect(petrel(temporaryFolder(), [...ELECTION, '--nodes', '2', '--bug', 'R14', '--expect-fail'])).toMatchObject({
    status: 0,
  })
})

test('properties with a precondition are listed as not judged, instead of failing without it', () => {
  expect(petrelJson(temporaryFolder(), ['run', 'chord', '--exhaustive', '--depth', '1'])).toMatchObject({
    verdict: 'ok',
    notJudged: expect.arrayContaining(['every member has a live successor']),
  })
})

test('exceeding --max-states gives an unknown verdict and exit code 2', () => {
  const { status, stdout } = petrel(temporaryFolder(), [...ELECTION, '--max-states', '5'])
  expect(status).toBe(2)
  expect(stdout).toMatch(/^UNKNOWN raft-kv[^]*there are more than 5 states; raise --max-states/)
})

test.each([
  [['run', '--depth', '3'], /--depth does not apply .* model checking\. Add --exhaustive/],
  [['run', '--power-losses', '1'], /--power-losses does not apply .* model checking/],
  [['run', '--exhaustive', '--runs', '3'], /'--exhaustive' cannot be used with option '--runs/],
  [['run', '--exhaustive', '--symmetry', '--partial-order'], /Choose one of them/],
  [['run', '--exhaustive', '--symmetry', '--nodes', '6'], /supports at most 5 nodes/],
  [['run', '--exhaustive', '--network', 'pigeons'], /Allowed choices are unordered, duplicating, ordered/],
])('invalid options get an error message and exit code 64: %j', (args, expectedError) => {
  const { status, stdout, stderr } = petrel(temporaryFolder(), args)
  expect(stderr).toMatch(expectedError)
  expect({ status, stdout }).toEqual({ status: 64, stdout: '' })
})
