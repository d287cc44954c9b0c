import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { FileDisk } from '../../../runtime/disk/disk.ts'
import { diskFolderOf, settleFileNames, writeDisk } from '../../../runtime/host/data/disk-image.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

const bytes = (text: string) => new TextEncoder().encode(text)
const synced = (disk: FileDisk) => new Promise<void>((resolve) => (disk.sync(), disk.emit(resolve)))
const filesOf = (disk: FileDisk) =>
  Object.fromEntries([...disk.image()].map(([name, one]) => [name, Buffer.from(one).toString()]))

function open(dataDirectory: string): FileDisk {
  const names = settleFileNames(dataDirectory)
  return new FileDisk(diskFolderOf(dataDirectory), { names, onFailure: (error) => expect.unreachable(error.message) })
}

test('a disk of release 0.8 keeps its files under the names that were resolved when it wrote them', () => {
  const disk = open(temporaryFolder({ 'disk/peers/http:/a': '1', 'disk/log': '2' }))
  disk.append('peers/http://a', bytes('+'))
  disk.append('./log', bytes('+'))
  disk.append('log', bytes('+'))
  disk.append('log/1', bytes('3'))
  expect(filesOf(disk)).toEqual({ 'peers/http:/a': '1+', log: '2++', 'log/1': '3' })
})

test('an initial disk can have any names, and they stay apart after a restart', () => {
  const files = { a: '1', 'a/b': '2', 'a//b': '3', '../a': '4' }
  const folder = join(temporaryFolder(), 'n1')
  writeDisk(folder, new Map(Object.entries(files).map(([name, text]) => [name, bytes(text)])))
  open(folder).close()
  expect(filesOf(open(folder))).toEqual(files)
})

test('the name of a removed file is kept until the removal is durable', async () => {
  const folder = temporaryFolder()
  const disk = open(folder)
  const escaped = () => readdirSync(join(folder, 'disk', '.petrel-names'))
  disk.append('/wal', bytes('1'))
  disk.rename('/wal', 'wal')
  expect(escaped()).toHaveLength(1)
  await synced(disk)
  expect([escaped(), filesOf(disk)]).toEqual([[], { wal: '1' }])
})

test.each(['remove', 'rename'] as const)('a name is released after a %s in a later sync', async (operation) => {
  const folder = temporaryFolder()
  const disk = open(folder)
  const escaped = () => readdirSync(join(folder, 'disk', '.petrel-names'))
  disk.append('/wal', bytes('1'))
  await synced(disk)
  expect(escaped()).toHaveLength(2)
  disk[operation]('/wal', 'wal')
  await synced(disk)
  expect(escaped()).toEqual([])
})

test('a damaged name is an error if it has a file, and is discarded otherwise', () => {
  const folder = temporaryFolder()
  open(folder).append('/wal', bytes('1'))
  const escaped = join(folder, 'disk', '.petrel-names')
  const name = readdirSync(escaped).find((entry) => entry.endsWith('.name'))!
  writeFileSync(join(escaped, 'torn.name'), '"/w')
  expect(filesOf(open(folder))).toEqual({ '/wal': '1' })
  writeFileSync(join(escaped, name), '"/wax"')
  expect(() => open(folder)).toThrow('is damaged')
})
