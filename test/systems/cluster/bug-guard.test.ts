import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { markingRealData } from '../../../systems/cluster/bug-guard.ts'
import { nodeByItself } from '../../../systems/ring/node-by-itself.ts'
import { dhtKvSystem } from '../../../systems/dht-kv/system.ts'

test('--bug is refused for a data directory once a server has used it without --bug', async () => {
  const data = mkdtempSync(join(tmpdir(), 'petrel-bug-guard-'))
  onTestFinished(() => rmSync(data, { recursive: true }))
  writeFileSync(join(data, 'written-by-an-earlier-release'), '')
  const system = await dhtKvSystem.withBugs()
  const startWithBug = (): unknown => nodeByItself(system, { data, bug: 'D01' }).machine()

  startWithBug()
  expect(startWithBug).not.toThrow()
  markingRealData(nodeByItself(dhtKvSystem, { data })).machine()
  expect(startWithBug).toThrow(`--bug D01 could destroy the data in ${data}`)
})
