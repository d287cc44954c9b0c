import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { splitWords } from '../../../systems/cluster/split-words.ts'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { type Outcome, petrel } from '../../cli/support/petrel.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { until } from '../../runtime/host/support/hosted.ts'
import { processesIn, running, setUpFolder } from './support/running.ts'
import { sample } from '../../support/extended.ts'

test('a written value can be read after the leader is killed', async () => {
  const folder = await setUpFolder()
  const cluster = running(['up', 'raft-kv', '--directory', folder])
  await cluster.says(/leads in term/)
  const command = ['client', 'raft-kv', '--directory', folder]
  const client = (words: readonly string[]): Promise<Outcome> => petrelInProcess(folder, [...command, ...words])
  expect(await client(['set', 'bird', 'a petrel'])).toMatchObject({ status: 0, stdout: 'ok\n' })
  const leaderResult = await client(['leader', '--json'])
  const { leader } = JSON.parse(leaderResult.stdout) as { readonly leader: string }
  await until(() => processesIn(cluster.text()).has(leader))
  process.kill(processesIn(cluster.text()).get(leader)!, 'SIGKILL')
  expect(await client(['get', 'bird'])).toMatchObject({ status: 0, stdout: 'a petrel\n', stderr: '' })
  expect(await client(['get', 'fish'])).toMatchObject({ status: 1, stdout: '', stderr: 'there is nothing\n' })
  const lines = [
    'add bird gull',
    'cas bird "a petrel" fulmar',
    'get bird',
    'gte bird',
    'get',
    'delete bird',
    'get bird',
  ]
  const conversed = petrel(folder, command, {}, [...lines, 'history', 'quit', 'get bird'].join('\n'))
  expect(conversed.stdout.split('\n').slice(0, 7)).toEqual([
    'no: the value is a petrel',
    'ok',
    'fulmar',
    'There is no command "gte". Did you mean get? Available: get, set, add, cas, delete, leader, transfer, status, remove, replace.',
    'Write get KEY: the value of a key.',
    'ok',
    'there is nothing',
  ])
  expect(conversed.stdout).toContain('7  get bird')
  // The killed server may still be starting.
  await expect
    .poll(async () => (await client(['status'])).stdout, { timeout: 20_000 })
    .toMatch(/^n1 +(leader|follower) +term \d+ +log \d+ +committed \d+/)
})

test('a request fails definitely when no server responds, because no session was opened', async () => {
  const folder = await setUpFolder(1)
  const ask = (...words: readonly string[]): Promise<Outcome> =>
    petrelInProcess(folder, ['client', 'raft-kv', '--directory', folder, '--timeout', '300ms', ...words])
  const waiting = 'petrel: Waiting: n1 does not respond, and there is no leader.\n'
  expect(await ask('get', 'x')).toMatchObject({ status: 69, stderr: `${waiting}not done: no answer in time\n` })
  expect(await ask('set', 'x', '1')).toMatchObject({
    status: 69,
    stderr: `${waiting}not done: no leader with a quorum answered in time\n`,
  })
  expect(await ask('set', 'x')).toMatchObject({ status: 64, stderr: expect.stringContaining('Write set KEY VALUE') })
  expect(await ask('status')).toMatchObject({ status: 1, stdout: 'n1  does not answer\n' })
})

test.each(sample(['SIGINT', 'SIGTERM', 'SIGHUP'] as const, 1))(
  '%s interrupts a pending request and removes temporary files',
  async (signal) => {
    const folder = await setUpFolder(1)
    const temporary = temporaryFolder()
    const client = running(['client', 'raft-kv', '--directory', folder, 'set', 'x', '1'], folder, { TMPDIR: temporary })
    await until(() => readdirSync(temporary).length > 0)
    await until(() => existsSync(join(temporary, readdirSync(temporary)[0]!, 'data', 'lock')))
    client.signal(signal)
    expect(await client.closed).toBe(130)
    expect(client.text()).toMatch(/^(petrel: interrupted before a response arrived: .*\n)?$/)
    expect(readdirSync(temporary)).toEqual([])
  },
)

test('a client that reads several requests from a pipe exits with the most severe exit code', async () => {
  const folder = await setUpFolder(1)
  const client = (...lines: readonly string[]): number | null =>
    petrel(folder, ['client', 'raft-kv', '--directory', folder, '--timeout', '300ms'], {}, lines.join('\n')).status
  expect(client('help')).toBe(0)
  expect(client('leader')).toBe(1)
  expect(client('get x', 'leader')).toBe(69)
  expect(client('leader', 'set x 1')).toBe(69)
  expect(client('get "x', 'set x 1')).toBe(64)
})

test('splits arguments at spaces outside quotes', () => {
  expect(splitWords('  set "a b"  "say \\"c\\"" "" ')).toEqual(['set', 'a b', 'say "c"', ''])
  expect(splitWords('set "a b')).toMatch(/^The quote at "a b is not closed/)
  expect(splitWords('set 5" "a b"')).toEqual(['set', '5"', 'a b'])
})
