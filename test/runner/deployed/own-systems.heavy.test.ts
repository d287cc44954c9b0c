import { join } from 'node:path'
import { expect, test } from 'vitest'
import { sized } from '../../support/extended.ts'
import { running } from '../../systems/cluster/support/running.ts'
import { execFileSync } from '../../support/child-process.ts'

const LONG = { timeout: 1_800_000 }

async function petrel(example: string, ...words: string[]) {
  const command = running(words, join(import.meta.dirname, '../../../examples', example))
  return { exit: await command.closed, output: command.text() }
}

test('a failure of the deployed program replays, and its trace shows the requests', LONG, async () => {
  const flags = ['--deployed', '--bug', 'key-per-attempt', '--bail', '--jobs', '1', ...sized(['--no-shrink'], [])]
  const sweep = await petrel('job-queue', 'run', ...flags)
  expect(sweep).toEqual({ exit: 1, output: expect.stringContaining('VIOLATED no job is charged twice') })
  expect(sweep.output).toContain('"replicas agree" looks inside the nodes')
  const [token] = /v\d+\.job-queue@deployed\.\S+/.exec(sweep.output)!
  const replay = await petrel('job-queue', 'replay', token)
  expect(replay).toEqual({ exit: 1, output: expect.stringMatching(/REPRODUCED[^]*the same run/) })
  expect(replay.output).toContain('POST /charges')
  expect(replay.output).not.toMatch(/ TCP | udp /)
})

test('petrel client reaches a system without routes from another host, with and without TLS', LONG, async () => {
  const sweep = await petrel(
    'replicated-counter',
    'run',
    '--deployed',
    '--runs',
    '2',
    '--nemesis',
    'none',
    '--jobs',
    '1',
  )
  expect(sweep).toEqual({ exit: 0, output: expect.stringContaining('24 ok, 0 failed, 0 unknown') })
})

test('runs that follow each other without a pause, as in shrinking, do not keep their programs alive', LONG, () => {
  const script = join(import.meta.dirname, 'count-worlds.mjs')
  const config = join(import.meta.dirname, '../../../examples/job-queue/petrel.config.ts')
  const alive = execFileSync(process.execPath, [script, config], { encoding: 'utf8', timeout: LONG.timeout })
  expect(JSON.parse(alive)).toBeLessThanOrEqual(2)
})
