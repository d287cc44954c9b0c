import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { fingerprintOfShape } from '../../../explore/run/fingerprint.ts'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

const CONFIG = `import { defineAsyncScenario, role } from 'petrel'
  const idle = role({ start: () => ({}), actions: { nothing() {} } })
  const eventually = { holds: () => 'is closed' }
  export default defineAsyncScenario({ name: 'old', roles: { idle }, actions: 2, faults: { kinds: [] }, eventually })`

test('petrel accept rewrites a fingerprint of 0.8, which accepts its failure before and after', async () => {
  const folder = temporaryFolder({ 'package.json': '{}', 'petrel.config.mjs': CONFIG })
  const path = join(folder, 'petrel-baseline.json')
  const run = async (): Promise<number | null> => (await petrelInProcess(folder, ['run', '--runs', '2'])).status
  expect(await run()).toBe(1)
  await petrelInProcess(folder, ['accept'])
  const current = readFileSync(path, 'utf8')
  const violation = { property: 'holds', shape: 'never holds', summary: '', because: [], operations: [], atMs: 0 }
  const former = current.replace(/[\da-f]{8}(?= \(seed)/, fingerprintOfShape('old', violation))
  expect(former).not.toBe(current)
  writeFileSync(path, former)

  expect(await run()).toBe(0)
  await petrelInProcess(folder, ['accept'])
  expect(readFileSync(path, 'utf8')).toBe(current)
  expect(await run()).toBe(0)
})
