import { existsSync, readdirSync, readFileSync, statSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { FileDisk } from '../../../runtime/disk/disk.ts'
import { DiskError } from '../../../sim/machine/machine.ts'
import { appendRecord, openJournal, recoverJournal, syncJournal, type Journal } from '../../../nodes/storage/journal.ts'
import { readAtomically, writeAtomically } from '../../../nodes/storage/atomic-file.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

function diskIn(folder: string): FileDisk {
  return new FileDisk(folder, {
    onFailure: (error) => {
      throw error
    },
  })
}

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text)
const text = (content: Uint8Array | undefined): string | undefined =>
  content === undefined ? undefined : new TextDecoder().decode(content)

/** Resolves when all queued operations have completed. */
const settled = (disk: FileDisk): Promise<void> =>
  new Promise((resolve) => {
    disk.sync()
    disk.emit(resolve)
  })

test('operations issued after a sync wait for it, while reads see all queued writes', async () => {
  const folder = temporaryFolder()
  const disk = diskIn(folder)
  const emitted: string[] = []
  disk.append('log', bytes('one '))
  disk.sync()
  disk.emit(() => emitted.push(`ack one, file: ${readFileSync(join(folder, 'log'), 'utf8')}`))
  disk.append('log', bytes('two '))
  disk.write('log', 0, bytes('ONE'))
  expect(emitted).toEqual([])
  expect(text(disk.read('log'))).toBe('ONE two ')
  expect(readFileSync(join(folder, 'log'), 'utf8')).toBe('one ')
  await settled(disk)
  expect(emitted).toEqual(['ack one, file: one '])
  expect(readFileSync(join(folder, 'log'), 'utf8')).toBe('ONE two ')
})

test('a sync with nothing to flush does not delay output', async () => {
  const disk = diskIn(temporaryFolder())
  // The first sync flushes files that a previous process wrote or removed.
  await settled(disk)
  const emitted: string[] = []
  disk.sync()
  disk.emit(() => emitted.push('at once'))
  expect(emitted).toEqual(['at once'])
})

test('renames and removals queued behind a sync apply in order', async () => {
  const folder = temporaryFolder()
  const disk = diskIn(folder)
  disk.append('a/new', bytes('x'))
  disk.sync()
  disk.rename('a/new', 'a/current')
  disk.append('other', bytes('y'))
  disk.truncate('other', 0)
  expect(disk.list()).toEqual(['a/current', 'other'])
  expect(text(disk.read('a/current'))).toBe('x')
  expect(disk.read('a/new')).toBeUndefined()
  expect(() => disk.remove('a/new')).toThrow(DiskError)
  disk.remove('other')
  await settled(disk)
  expect(disk.list('a/')).toEqual(['a/current'])
  expect(disk.list()).toEqual(['a/current'])
})

test('appends queued behind a sync share the next sync', async () => {
  const disk = diskIn(temporaryFolder())
  const journal: Journal = { path: 'journal', length: 0, syncedLength: 0 }
  const order: number[] = []
  appendRecord(journal, disk, -1)
  disk.sync()
  for (let record = 0; record < 50; record++) {
    appendRecord(journal, disk, record)
    syncJournal(journal, disk)
    disk.emit(() => order.push(record))
  }
  let turns = 0
  await new Promise<void>((resolve) => {
    const look = (): void => {
      if (order.length > 0 && order.length < 50) turns++
      if (order.length === 50) resolve()
      else setImmediate(look)
    }
    look()
  })
  expect(order).toEqual(Array.from({ length: 50 }, (_, record) => record))
  // All callbacks ran in the same turn, so they shared one sync.
  expect(turns).toBe(0)
  await settled(disk)
  expect(recoverJournal(disk, 'journal')?.records).toHaveLength(51)
})

test('the next process recovers a journal and an atomic file', async () => {
  const folder = temporaryFolder()
  const first = diskIn(folder)
  const journal: Journal = { path: 'raft/journal', length: 0, syncedLength: 0 }
  appendRecord(journal, first, { term: 1 })
  syncJournal(journal, first)
  writeAtomically(first, 'meta', { vote: 'n2' })
  await settled(first)
  first.close()
  const second = diskIn(folder)
  expect(recoverJournal(second, 'raft/journal')?.records).toEqual([{ term: 1 }])
  expect(readAtomically(second, 'meta')).toEqual({ vote: 'n2' })
})

test('reports a full disk before a file grows too large to read on restart', () => {
  const folder = temporaryFolder({ log: '' })
  const path = join(folder, 'log')
  const longest = 2 ** 31 - 1
  truncateSync(path, longest - 1)
  const disk = diskIn(folder)
  disk.append('log', bytes('x'))
  expect(() => disk.append('log', bytes('x'))).toThrow('ENOSPC: log would be longer than 2 GiB')
  expect(statSync(path).size).toBe(longest)
  truncateSync(path, longest + 1)
  expect(() => diskIn(folder).read('log')).toThrow('EIO: log is longer than 2 GiB, the maximum file size')
})

const OPEN_FILES = '/proc/self/fd'

test.runIf(existsSync(OPEN_FILES))('limits the number of open file descriptors', async () => {
  const folder = temporaryFolder()
  const paths = Array.from({ length: 300 }, (_, place) => `runs/${place}`)
  const openBefore = readdirSync(OPEN_FILES).length
  const disk = diskIn(folder)
  for (const path of paths) {
    disk.append(path, bytes(path))
    if (path.endsWith('99')) await settled(disk)
  }
  // The first sync of the next process covers all files that it finds.
  const next = diskIn(folder)
  await settled(next)
  for (const each of [disk, next]) expect(paths.map((path) => text(each.read(path)))).toEqual(paths)
  expect(readdirSync(OPEN_FILES).length - openBefore).toBeLessThan(150)
  disk.append('runs/0', bytes(' and more'))
  await settled(disk)
  expect(text(disk.read('runs/0'))).toBe('runs/0 and more')
  for (const path of paths) disk.remove(path)
  expect(disk.list()).toEqual([])
})

test('a path cannot leave the folder', () => {
  const parent = temporaryFolder({ secret: 'x' })
  const disk = diskIn(join(parent, 'disk'))
  disk.append('../outside', bytes('x'))
  expect([disk.read('../secret'), disk.read(join(parent, 'secret'))]).toEqual([undefined, undefined])
  expect([disk.list('../'), readdirSync(parent).sort()]).toEqual([['../outside'], ['disk', 'secret']])
})

test('files from a previous process count as durable only after the first sync', async () => {
  const folder = temporaryFolder({ 'a/log': 'one' })
  const disk = diskIn(folder)
  const emitted: string[] = []
  expect([text(disk.read('a/log')), disk.durableLength('a/log')]).toEqual(['one', 0])
  disk.sync()
  disk.emit(() => emitted.push('durable'))
  expect(emitted).toEqual([])
  await settled(disk)
  expect([emitted, disk.durableLength('a/log')]).toEqual([['durable'], 3])
})

test('a file renamed before it is durable becomes durable with the next sync', async () => {
  const disk = diskIn(temporaryFolder())
  disk.append('new', bytes('one'))
  disk.rename('new', 'current')
  expect(disk.durableLength('current')).toBe(0)
  await settled(disk)
  expect([text(disk.read('current')), disk.durableLength('current')]).toEqual(['one', 3])
})

test('a handler that throws keeps the writes before its first sync and sends nothing', () => {
  const folder = temporaryFolder()
  const disk = diskIn(folder)
  const emitted: string[] = []
  disk.hold()
  disk.append('log', bytes('one '))
  disk.emit(() => emitted.push('message'))
  disk.append('log', bytes('two '))
  expect(text(disk.read('log'))).toBe('one two ')
  disk.sync()
  disk.append('log', bytes('three'))
  disk.abandon()
  expect([emitted, readFileSync(join(folder, 'log'), 'utf8')]).toEqual([[], 'one two '])
})

test('a journal recovers whichever record of a group commit is lost in a power failure', async () => {
  const folder = temporaryFolder()
  const disk = diskIn(folder)
  const { journal } = openJournal(disk, 'log')
  await settled(disk)
  const emit = (record: string): void => {
    appendRecord(journal, disk, record)
    syncJournal(journal, disk)
  }
  emit('first')
  // These wait behind the sync of the first, and share the next one.
  const places = ['second', 'third', 'fourth'].map((record) => {
    const from = journal.length
    emit(record)
    return { record, from, to: journal.length }
  })
  await settled(disk)
  const whole = readFileSync(join(folder, 'log'))
  for (const lost of places) {
    const kept = Buffer.from(whole).fill(0, lost.from, lost.to)
    const after = diskIn(temporaryFolder({ log: '' }))
    after.write('log', 0, kept)
    const before = places.filter(({ from }) => from < lost.from).map(({ record }) => record)
    expect(recoverJournal(after, 'log')!.records).toEqual(['first', ...before])
  }
  // A later record proves that the group was synced, so a hole in it is now corruption.
  emit('fifth')
  await settled(disk)
  const damaged = diskIn(temporaryFolder())
  damaged.write('log', 0, readFileSync(join(folder, 'log')).fill(0, places[1]!.from, places[1]!.to))
  expect(() => recoverJournal(damaged, 'log')).toThrow('log is damaged at byte')
})
