import { expect, test } from 'vitest'
import { SimulatedDisk } from '../../../sim/node/disk.ts'
import { cutFile, flipBit, loseFile } from '../../../sim/node/file-damage.ts'
import { bytes, textOf } from '../support/world.ts'

function emptyDisk(): SimulatedDisk {
  const disk: SimulatedDisk = new SimulatedDisk(undefined, {
    gate: () => {},
    wrote: () => disk.carryOut(),
    synced: () => {
      disk.beginSync()
      disk.completeSync(false)
    },
    misdirected: () => {},
  })
  return disk
}

function append(disk: SimulatedDisk, path: string, text: string): SimulatedDisk {
  disk.append(path, bytes(text))
  disk.sync()
  return disk
}

function replace(disk: SimulatedDisk, path: string, text: string): SimulatedDisk {
  append(disk, 'temporary', text).rename('temporary', path)
  disk.sync()
  return disk
}

const last = (count: number): number => count - 1
const first = (): number => 0

test('a bit flips in a file that was written in one piece', () => {
  const disk = replace(emptyDisk(), 'count', '17')
  expect(flipBit(disk, first)).toBe(true)
  expect(textOf(disk.read('count'))).toBe('07')
})

test('a bit flips in the last synced write of a log, but not in an unsynced one', () => {
  const disk = append(append(emptyDisk(), 'log', 'a'), 'log', 'b')
  disk.append('log', bytes('c'))
  flipBit(disk, last)
  expect([...disk.read('log')!]).toEqual([0x61, 0xe2, 0x63])
})

test('a flip in the last synced write leaves no zero, and is the only one there', () => {
  const disk = append(emptyDisk(), 'log', '\u0001')
  expect([flipBit(disk, first), flipBit(disk, first)]).toEqual([true, false])
  expect([...disk.read('log')!]).toEqual([3])
})

test('a cut that spares logs hits only a file that is always replaced whole', () => {
  const disk = replace(append(emptyDisk(), 'log', 'records'), 'log', 'compacted')
  expect(cutFile(disk, last, true)).toBe(false)
  replace(replace(disk, 'count', '16'), 'count', '17')
  expect(cutFile(disk, last, true)).toBe(true)
  expect(cutFile(disk, first, false)).toBe(true)
  expect([textOf(disk.read('count')), textOf(disk.read('log'))]).toEqual(['1', ''])
})

test('a file is lost permanently, but only once it is durable', () => {
  const disk = emptyDisk()
  disk.append('log', bytes('a'))
  expect(loseFile(disk, first)).toBe(false)
  disk.sync()
  expect(loseFile(disk, first)).toBe(true)
  disk.losePower(() => 'kept')
  expect(disk.list()).toEqual([])
})
