import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, expect, test } from 'vitest'
import { sharedFolder } from '../../support/temp-folder.ts'
import { petrelInProcess, petrelJsonInProcess } from '../support/in-process.ts'

const CHECK = 'run raft-kv --exhaustive --deviations 1 --bug R15 --nodes 2 --operations 0 --seed 1 --no-shrink'
const folder = sharedFolder()

function petrel(line: string) {
  return petrelInProcess(folder, line.split(' '))
}

async function documentOf(line: string): Promise<object> {
  const document = await petrelJsonInProcess(folder, line.split(' '))
  return { ...document, wallMs: undefined, statesPerSecond: undefined }
}

beforeAll(async () => {
  for (const index of [1, 2]) await petrel(`${CHECK} --jobs 1 --shard ${index}/2 --json --output-file ${index}.json`)
})

test('merged shards give the verdict, the counts and the token of one process with two workers', async () => {
  const merged = await documentOf('merge 2.json 1.json --no-shrink')
  expect(merged).toMatchObject({ verdict: 'violated', deviations: 1, token: expect.any(String) })
  expect(merged).toEqual(await documentOf(`${CHECK} --jobs 2`))
})

test('a shard that has run out of time claims only its part, and is not merged', async () => {
  const { status, stdout } = await petrel(`${CHECK} --shard 2/2 --time-limit 1ms`)
  expect([status, stdout]).toEqual([2, expect.stringMatching(/^UNKNOWN .* in shard 2\/2 of the whole runs/)])
  await petrel(`${CHECK} --shard 2/2 --time-limit 1ms --json --output-file late.json`)
  expect(await petrel('merge 1.json late.json')).toMatchObject({
    status: 64,
    stderr: expect.stringContaining('late.json ended before its part of raft-kv had finished'),
  })
})

test.each([
  ['another bug', /"R15"/g, '"R14"', 'their workloads or bounds differ'],
  ['other code', /"code": "\w+"/, '"code": "0000000"', 'their code hashes differ'],
  ['a later format', /"version": 1/, '"version": 2', 'is not a shard of a model check (shard.version'],
  ['the same index', /"index": 2/, '"index": 1', 'both are shard 1/2'],
])('a shard with %s is not merged', async (_name, pattern, replacement, message) => {
  writeFileSync(join(folder, 'other.json'), readFileSync(join(folder, '2.json'), 'utf8').replace(pattern, replacement))
  expect(await petrel('merge 1.json other.json')).toMatchObject({
    status: 64,
    stderr: expect.stringContaining(message),
  })
})

test.each([
  ['merge 1.json', 'Shards are missing: 2/2'],
  ['merge 1.json 2.json --reporter junit', '--reporter does not apply'],
  ['run --exhaustive --shard 1/2', 'Add --deviations'],
  [`${CHECK} --shard 1/2 --max-states 5`, 'cannot be used with option'],
  ['fleet run --exhaustive', '--exhaustive needs --deviations'],
])('%s is refused', async (line, message) => {
  expect(await petrel(line)).toMatchObject({ status: 64, stderr: expect.stringContaining(message) })
})
