import { expect, test } from 'vitest'
import { temporaryFolder } from '../support/temp-folder.ts'
import { petrelInProcess } from './support/in-process.ts'
import { petrel } from './support/petrel.ts'

test.each([
  [['rnu'], /Did you mean run\?/],
  [['run', 'raftkv'], /no scenario "raftkv".*Did you mean raft-kv\?/],
  [['run', 'raft-kv', '--bug', 'R9'], /raft-kv has no planted bug "R9"/],
  [['run', '--rusn', '5'], /unknown option '--rusn'/],
  [['run', '--runs', '-5'], /--runs -5: expected an integer from 1/],
  [['run', '--seed', '5eed1f'], /begins with 0x: 0x5eed1f/],
  [['run', '--seed', '99999999999999999999'], /too large/],
  [['run', 'raft-kv', '--bug', 'r23'], /Did you mean R23\?/],
  [['run', '--nemesis', 'partion'], /no kind of fault "partion". Did you mean partition\?/],
  [['run', '--shard', '3/2'], /expected INDEX\/TOTAL/],
  [['run', '--runs', '2', '--shard', '1/3'], /only 2 runs to divide/],
  [['run', '--time-limit', '60'], /with its unit/],
  [['run', '--reporter', 'xml'], /Allowed choices are terminal, json/],
  [['run', '--output-file', 'nowhere/at/all.xml'], /there is no folder/],
  [['run', '--config', 'nowhere.ts'], /There is no file/],
  [['run', '--config', '.'], /this is a folder/],
  [['mutants', '--system', 'raff'], /no system "raff". Did you mean raft\?/],
  [['mutants', '--bugs', 'R14,r23'], /no planted bug "r23". Did you mean R23\?/],
  [['mutants', '--bugs', ' , '], /expected a comma-separated list/],
  [['mutants', '--oracle', 'delphi'], /Allowed choices are internal, client, both/],
  [['mutants', '--strategy', 'luck'], /Allowed choices are default, uniform/],
  [['mutants', '--seed', '1000000000'], /must be at most 999999999/],
  [['mutants', '--state', 'other.json'], /not a petrel mutants state file/],
  [['replay'], /missing required argument/],
  [['replay', 'nothing'], /neither a token nor a file/],
  [['replay', '.'], /contains no recording/],
  [['replay', 'v1.raft-kv.1.AAAA'], /damaged/],
  [['replay', 'v9.raft-kv.1.AAAA'], /has format v9/],
  [['replay', 'v1.elsewhere.1.AAAA'], /no scenario "elsewhere"/],
  [['replay', 'garbage.token'], /neither a token/],
  [['replay', 'other.json'], /neither a token nor a run/],
  [['init', 'nowhere'], /There is no folder/],
  [
    ['check', 'other.json', '--model', 'registre'],
    /no model "registre"\. Did you mean register\? Available: register,/,
  ],
  [['check', 'other.json', '--model', 'kv', '--consistency', 'vague'], /The model kv has no consistency "vague"/],
  [['check', 'nowhere.edn', '--model', 'kv'], /There is no file nowhere\.edn/],
  [['check', 'other.json'], /required option '--model.*Available: .*cas-register/],
  [['bench', '--only', 'pingpang'], /no benchmark "pingpang". Did you mean pingpong\?/],
])('invalid input gets an error message and exit code 64: %j', async (args, expectedError) => {
  const folder = temporaryFolder({ 'garbage.token': 'not a token at all\n', 'other.json': '{ "name": 1 }' })
  const { status, stdout, stderr } = await petrelInProcess(folder, args)
  expect(stderr).toMatch(expectedError)
  expect(stderr).not.toMatch(/\n\s+at /)
  expect({ status, stdout }).toEqual({ status: 64, stdout: '' })
})

test('help and version exit with 0', async () => {
  const folder = temporaryFolder()
  expect(petrel(folder, ['--version'])).toMatchObject({ status: 0, stdout: expect.stringMatching(/^\d+\.\d+\.\d+\n$/) })
  expect(await petrelInProcess(folder, [])).toMatchObject({ status: 0, stdout: expect.stringContaining('replay') })
  expect(await petrelInProcess(folder, ['run', '--help'])).toMatchObject({
    status: 0,
    stdout: expect.stringContaining('--nemesis'),
  })
})

test('user code that throws outside a machine exits with 70 and shows its stack only on request', () => {
  const folder = temporaryFolder({
    'petrel.config.mjs': `export default { scenarios: [{
      name: 'broken', about: '', defaults: { nodes: 1, clients: 1, operations: 1, durationMs: 10 },
      network: { latencyMs: [1, 1], loss: 0, duplication: 0 }, calmAt: 0.5, faults: {}, evidence: 0, properties: () => [],
      topology: () => { throw new Error('no topology today') }, workload: () => [],
    }] }`,
  })
  const quiet = petrel(folder, ['run', '--runs', '1'])
  expect(quiet).toMatchObject({ status: 70, stderr: expect.stringContaining('no topology today') })
  expect(quiet.stderr).not.toMatch(/\n\s+at /)
  expect(petrel(folder, ['run', '--runs', '1'], { PETREL_STACK: '1' }).stderr).toMatch(/\n\s+at .*petrel\.config\.mjs/)
})

test('run says when it falls back to the bundled scenario', () => {
  const args = ['run', '--runs', '1', '--jobs', '1', '--nemesis', 'none']
  expect(petrel(temporaryFolder(), args)).toMatchObject({
    status: 0,
    stderr: expect.stringContaining('bundled raft-kv, not your code'),
  })
  expect(petrel(temporaryFolder(), [...args, 'raft-kv'])).toMatchObject({ status: 0, stderr: '' })
})
