import { describe, expect, test } from 'vitest'
import { FileDamaged, readAtomically, writeAtomically } from '../../../nodes/storage/atomic-file.ts'
import { MemoryDisk } from '../support/memory-disk.ts'

describe('an atomically replaced file', () => {
  test('reads as undefined at first and then as the last data written', () => {
    const disk = new MemoryDisk()
    expect(readAtomically(disk, 'file')).toBeUndefined()
    writeAtomically(disk, 'file', { old: 1 })
    writeAtomically(disk, 'file', { new: [2] })
    expect(readAtomically(disk, 'file')).toEqual({ new: [2] })
    expect(disk.list()).toEqual(['file'])
  })

  test('is synced before and after the rename', () => {
    const disk = new MemoryDisk()
    writeAtomically(disk, 'file', 1)
    expect(disk.done).toEqual(['append file.new', 'sync', 'rename file.new file', 'sync'])
  })

  test('is synced on read, since a killed process may have left it unsynced', () => {
    const disk = new MemoryDisk()
    writeAtomically(disk, 'file', 1)
    const before = disk.done.length
    readAtomically(disk, 'file')
    expect(disk.done.slice(before)).toEqual(['sync'])
  })

  test('ignores a temporary file left by a crash', () => {
    const disk = new MemoryDisk(new Map([['file.new', Uint8Array.of(9, 9, 9)]]))
    writeAtomically(disk, 'file', 'whole')
    expect(readAtomically(disk, 'file')).toBe('whole')
  })

  test('throws FileDamaged when any byte is corrupted', () => {
    const disk = new MemoryDisk()
    writeAtomically(disk, 'file', 'abc')
    for (let place = 0; place < disk.read('file')!.length; place++) {
      const bytes = disk.read('file')!
      bytes[place]! ^= 4
      expect(() => readAtomically(new MemoryDisk(new Map([['file', bytes]])), 'file')).toThrow(FileDamaged)
    }
  })
})
