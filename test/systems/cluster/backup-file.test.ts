import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { type BackupEntry, readBackup, writeBackup } from '../../../systems/cluster/backup-file.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

const HEADER = { system: 'dht-kv', startedAt: '2026-01-01T00:00:00.000Z', parameters: {} }

test('a backup round-trips unusual text, is readable only by its owner, and is never overwritten', async () => {
  const file = join(temporaryFolder(), 'backup')
  const entries: BackupEntry[] = [
    ['', ''],
    ['a\r\n\u2028\ud800', 'one', 'two'],
    ['long', 'é'.repeat(100_000)],
  ]
  await writeBackup(file, HEADER, entries)
  await expect(writeBackup(file, HEADER, [])).rejects.toThrow('already exists')
  const read: BackupEntry[] = []
  expect(await readBackup(file, 'dht-kv', (entry) => read.push(entry))).toEqual({ ...HEADER, keys: 3 })
  expect(read).toEqual(entries)
  expect(statSync(file).mode & 0o77).toBe(0)
  await expect(readBackup(file, 'raft-kv')).rejects.toThrow('a backup of "dht-kv"')
})

test('a flipped bit or a truncation at any byte is detected', async () => {
  const file = join(temporaryFolder(), 'backup')
  await writeBackup(file, HEADER, [['bird', 'petrel']])
  const whole = readFileSync(file)
  for (let offset = 0; offset < whole.length - 1; offset++) {
    const flipped = whole.map((byte, index) => (index === offset ? byte ^ (1 << (offset % 8)) : byte))
    for (const bytes of [flipped, whole.subarray(0, offset)]) {
      writeFileSync(file, bytes)
      await expect(readBackup(file, 'dht-kv')).rejects.toThrow('is not a usable backup')
    }
  }
})

test('a backup that fails leaves no file', async () => {
  const folder = temporaryFolder()
  function* failing(): Generator<BackupEntry> {
    yield ['bird', 'petrel']
    throw new Error('connection lost')
  }
  await expect(writeBackup(join(folder, 'backup'), HEADER, failing())).rejects.toThrow('connection lost')
  expect(readdirSync(folder)).toEqual([])
})
