import { describe, expect, test } from 'vitest'
import * as fc from 'fast-check'
import {
  appendRecord,
  JournalDamaged,
  journalImage,
  lastIntactRecord,
  recoverJournal,
  syncJournal,
  type Journal,
} from '../../../nodes/storage/journal.ts'
import { HEADER_BYTES } from '../../../nodes/storage/journal-format.ts'
import type { PlainData } from '../../../sim/machine/machine.ts'
import { MemoryDisk } from '../support/memory-disk.ts'

const PATH = 'journal'

function opened(): { disk: MemoryDisk; journal: Journal } {
  const disk = new MemoryDisk(new Map([[PATH, journalImage([])]]))
  return { disk, journal: recoverJournal(disk, PATH)!.journal }
}

/** Writes groups of records and syncs all but the last. `starts` holds the record offsets and the final length. */
function written(groups: readonly (readonly PlainData[])[]): {
  disk: MemoryDisk
  starts: number[]
  syncedLength: number
} {
  const { disk, journal } = opened()
  const starts = [0]
  for (const [index, group] of groups.entries()) {
    for (const record of group) {
      appendRecord(journal, disk, record)
      starts.push(journal.length)
    }
    if (index < groups.length - 1) syncJournal(journal, disk)
  }
  return { disk, starts, syncedLength: journal.syncedLength }
}

function recover(bytes: Uint8Array): readonly PlainData[] {
  return recoverJournal(new MemoryDisk(new Map([[PATH, bytes]])), PATH)!.records
}

function isDamaged(bytes: Uint8Array): boolean {
  try {
    recover(bytes)
    return false
  } catch (error) {
    if (error instanceof JournalDamaged) return true
    throw error
  }
}

function changed(bytes: Uint8Array, place: number, bits: number): Uint8Array {
  return bytes.with(place, bytes[place]! ^ bits)
}

const groups = [['a', { term: 1 }], [['entry', 1, 'x']], ['tail one', 'tail two', 'tail three']]
const records = groups.flat()

describe('a journal', () => {
  test('recovers its records in order', () => {
    const { disk } = written(groups)
    expect(recoverJournal(disk, PATH)!.records).toEqual(records)
  })

  test('is undefined when the file is missing', () => {
    expect(recoverJournal(new MemoryDisk(), PATH)).toBeUndefined()
  })

  test('shares one sync among several appends and skips redundant syncs', () => {
    const { disk, journal } = opened()
    disk.done.length = 0
    appendRecord(journal, disk, 1)
    appendRecord(journal, disk, 2)
    syncJournal(journal, disk)
    syncJournal(journal, disk)
    expect(disk.done).toEqual(['append journal', 'append journal', 'sync'])
  })

  test('keeps all complete records and accepts appends after truncation past the last sync', () => {
    const { disk, starts, syncedLength } = written(groups)
    const bytes = disk.read(PATH)!
    for (let cut = syncedLength; cut <= bytes.length; cut++) {
      const torn = new MemoryDisk(new Map([[PATH, bytes.slice(0, cut)]]))
      const { journal, records: found, cutBytes } = recoverJournal(torn, PATH)!
      const whole = starts.filter((start) => start <= cut).length - 1
      expect(found).toEqual(records.slice(0, whole))
      expect(cutBytes).toBe(cut - starts[whole]!)
      appendRecord(journal, torn, 'new')
      expect(recoverJournal(torn, PATH)!.records).toEqual([...records.slice(0, whole), 'new'])
    }
  })

  test('survives zeros or garbage anywhere after the last sync', () => {
    const { disk, starts, syncedLength } = written(groups)
    const bytes = disk.read(PATH)!
    for (const filling of [0, 0xff, 0x5a]) {
      for (let from = syncedLength; from < bytes.length; from++) {
        const whole = starts.filter((start) => start <= from).length - 1
        const found = recover(bytes.slice().fill(filling, from))
        // The fill value may equal the original bytes, so more records can survive.
        expect(records.slice(0, found.length)).toEqual(found)
        expect(found.length).toBeGreaterThanOrEqual(whole)
      }
    }
  })

  test('treats a hole among unsynced records as a torn tail', () => {
    const { disk, starts } = written(groups)
    const bytes = disk.read(PATH)!.fill(0, starts[3]!, starts[4]!)
    expect(recover(bytes)).toEqual(records.slice(0, 3))
  })

  test('detects any flipped bit in synced data that later records follow', () => {
    const { disk, syncedLength } = written(groups)
    const bytes = disk.read(PATH)!
    for (let place = 0; place < syncedLength; place++) {
      for (let bit = 0; bit < 8; bit++) {
        const rotten = bytes.slice()
        rotten[place]! ^= 1 << bit
        expect(() => recover(rotten), `byte ${place} bit ${bit}`).toThrow(JournalDamaged)
      }
    }
  })

  test.each([
    ['a text', 'last'],
    ['a record that ends in a zero byte', ['term', 0]],
    ['a record that ends in a single bit', ['term', 1]],
    ['a record of several sectors', 'x'.repeat(700)],
  ])('detects any flipped bit in its last record, which is %s', (_what, last) => {
    const { disk, starts } = written([['first'], [last], []])
    const bytes = disk.read(PATH)!
    const places = Array.from({ length: bytes.length - starts[1]! }, (_, index) => starts[1]! + index)
    const unnoticed = places.filter((place) => [1, 2, 16, 128].some((bit) => !isDamaged(changed(bytes, place, bit))))
    expect(unnoticed).toEqual([])
  })

  test('detects any wrong byte inside its last record, and a flipped bit in an earlier record of the last sync', () => {
    const { disk, starts } = written([['first'], ['second', 'third'], []])
    const bytes = disk.read(PATH)!
    for (let place = starts[2]!; place < bytes.length - 1; place++)
      expect(isDamaged(changed(bytes, place, 0xa5)), `byte ${place}`).toBe(true)
    for (let place = starts[1]!; place < starts[2]!; place++)
      expect(isDamaged(changed(bytes, place, 4)), `byte ${place}`).toBe(true)
  })

  test('takes a lost end for a tear, even if it lacks only one bit', () => {
    const { disk, starts } = written([['first'], [['term', 1], 'kept']])
    const bytes = disk.read(PATH)!
    for (let from = starts[1]!; from < starts[2]!; from++)
      expect(recover(bytes.slice().fill(0, from, starts[2])), `from byte ${from}`).toEqual(['first'])
  })

  test('takes a lost sector for a tear, wherever it divides a record', () => {
    for (let padding = 455; padding < 495; padding++) {
      const { disk, starts } = written([['p'.repeat(padding)], [['term', 1]]])
      const bytes = disk.read(PATH)!
      for (const torn of [bytes.slice().fill(0, 512), bytes.slice().fill(0, starts[1], 512)])
        expect(isDamaged(torn), `after ${padding} bytes`).toBe(false)
    }
  })

  test('detects a cut in the piece with which it began, unless less than a header is left', () => {
    const image = journalImage(records)
    expect(recover(image)).toEqual(records)
    for (let length = 0; length < image.length; length++)
      expect(isDamaged(image.slice(0, length)), `${length} bytes`).toBe(length >= HEADER_BYTES)
  })

  test('still has a last intact record when it is damaged, unless all are', () => {
    const { disk, starts } = written([['first', 'second'], ['third'], []])
    const bytes = disk.read(PATH)!
    const after = (...places: readonly number[]) =>
      lastIntactRecord(
        places.reduce((rotten, place) => changed(rotten, starts[place]!, 1), bytes),
        PATH,
      )
    expect([after(0), after(2), after(0, 1, 2)]).toEqual(['third', 'second', undefined])
  })

  test('detects a hole in synced data and a misdirected record', () => {
    const { disk, starts } = written(groups)
    const hole = disk.read(PATH)!.fill(0, starts[1]!, starts[2]!)
    expect(() => recover(hole)).toThrow(new JournalDamaged(PATH, starts[1]!))
    const strayed = disk.read(PATH)!
    strayed.set(strayed.slice(starts[2]!, starts[3]!), starts[0])
    expect(() => recover(strayed)).toThrow(JournalDamaged)
  })

  test('truncates a torn tail and syncs during recovery', () => {
    const { disk } = written(groups)
    disk.append(PATH, Uint8Array.of(1, 2, 3))
    disk.done.length = 0
    recoverJournal(disk, PATH)
    expect(disk.done).toEqual([`truncate journal ${disk.read(PATH)!.length}`, 'write journal', 'sync'])
  })

  test('recovers a prefix or throws JournalDamaged for arbitrary corruption', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), fc.nat(), (garbage, place) => {
        const bytes = written(groups).disk.read(PATH)!
        bytes.set(
          garbage.subarray(0, bytes.length),
          Math.max(0, Math.min(place % bytes.length, bytes.length - garbage.length)),
        )
        try {
          expect(records.slice(0, recover(bytes).length)).toEqual(recover(bytes))
        } catch (error) {
          expect((error as Error).name).toBe('JournalDamaged')
        }
      }),
    )
  })
})

test.each([10, 100_000])(
  'an encoded journal with a record of %i characters stays intact when another journal is encoded',
  (length) => {
    const record = ['first', 'a'.repeat(length)]
    const image = journalImage([record])
    journalImage([['second', 'b'.repeat(length)]])
    expect(recoverJournal(new MemoryDisk(new Map([[PATH, image]])), PATH)!.records).toEqual([record])
  },
)
