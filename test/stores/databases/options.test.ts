import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { planRun, type Scenario } from '../../../index.ts'
import { mongodb, mysql, postgres, redis } from '../../../runner/testing/index.ts'
import { DATABASE_FAULT_KINDS } from '../../../sim/faults/database-faults.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { counter } from './support/petrel.config.mjs'
import { runOnce } from './support/run.ts'

test.each([
  [() => postgres({ shema: '' } as never), /shema/],
  [() => postgres({ schema: Buffer.from('SELECT 1', 'utf16le').toString() }), /UTF-8/],
  [() => postgres({ migrate: './missing.ts' }), /missing\.ts/],
  [() => postgres({ settings: { Listen_Addresses: 'localhost' } }), /controls the setting listen_addresses/],
  [() => redis({ settings: { hz: '10 --daemonize yes' } }), /settings/],
  [() => redis({ persistence: 'always', settings: { appendonly: false } }), /amount to 'rdb'/],
  [() => redis({ persistence: 'aof' as never }), /everysec/],
  [() => postgres({ locale: 'de_DE.ISO-8859-1' }), /UTF-8 locale/],
  [() => mysql({ database: 'a`; DROP' }), /database/],
  [() => mysql({ settings: { 'Bind-Address': '*' } }), /controls the setting bind_address/],
  [() => mongodb({ schema: 'db.users.insert({})' as never }), /list of database commands/],
  [() => mongodb({ user: 'shop' }), /both user and password/],
  [() => mongodb({ replicaSet: ['a', 'a'] }), /different service names/],
])('rejects bad options (%#)', (define, message) => {
  expect(define).toThrow(message)
})

test.runIf(process.platform === 'linux' && process.arch === 'x64').each([
  [postgres, 'apt-get install postgresql'],
  [redis, 'apt-get install redis-server'],
  [mysql, 'apt-get install mariadb-server'],
  [mongodb, 'conda-forge mongodb'],
])('says how to install a missing server (%#)', async (define, command) => {
  await expect(runOnce(define({ binaries: temporaryFolder() }), () => {})).rejects.toThrow(command)
  expect(define({ binaries: temporaryFolder() }).isAvailable()).toBe(false)
})

test('postgres() on macOS fails with a message that suggests a Linux container', async () => {
  const { platform } = process
  onTestFinished(() => void Object.defineProperty(process, 'platform', { value: platform }))
  Object.defineProperty(process, 'platform', { value: 'darwin' })
  await expect(runOnce(postgres(), () => {})).rejects.toThrow(/needs Linux.*container.*WSL/)
})

test('mysql() on arm64 fails with a message that it needs x86-64', async () => {
  const { arch } = process
  onTestFinished(() => void Object.defineProperty(process, 'arch', { value: arch }))
  Object.defineProperty(process, 'arch', { value: 'arm64' })
  await expect(runOnce(mysql(), () => {})).rejects.toThrow(/needs Linux on x86-64.*arm64/)
})

test.runIf(process.platform === 'linux')('warns of an untested version', async () => {
  const binaries = temporaryFolder()
  writeFileSync(join(binaries, 'redis-server'), '#!/bin/sh\necho Redis server v=70.1.0', { mode: 0o755 })
  const warned = once(process, 'warning')
  redis({ binaries }).machine().database!.describe()
  expect(String(await warned)).toContain('not tested with Redis 70.1.0')
})

function kindsAtDatabase(scenario: Scenario): string[] {
  const faults = Array.from({ length: 40 }, (_, seed) => planRun(scenario, seed, scenario.defaults).faults).flat()
  return [...new Set(faults.filter((fault) => 'node' in fault && fault.node === 'db').map(({ kind }) => kind))].sort()
}

test('database faults are enabled by default and respect the fault options of the service and scenario', () => {
  expect(kindsAtDatabase(counter())).toEqual(expect.arrayContaining([...DATABASE_FAULT_KINDS, 'kill']))
  const spared = counter({ faults: false })
  expect(kindsAtDatabase(spared)).toEqual(['commit-disconnect', 'holder-kill', 'holder-pause', 'slow-statement'])
  expect(kindsAtDatabase({ ...spared, faults: { without: ['kill', 'slow-statement'] } })).toEqual([
    'commit-disconnect',
    'holder-pause',
  ])
})
