import { cpSync, mkdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, test } from 'vitest'
import { entriesOf } from '../../../runtime/disk/protect-folder.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { refuseCutShort, writeContents } from '../../../runtime/recording/contents.ts'
import { sharedFolder, temporaryFolder } from '../../support/temp-folder.ts'
import { recordedWalk, replayWalk } from './support/recorded.ts'

const shared = sharedFolder()
const whole = join(shared, 'whole', 'recording')
const rotated = join(shared, 'rotated', 'recording')

beforeAll(async () => {
  await recordedWalk(1, {}, undefined, whole)
  await recordedWalk(300, { segmentBytes: 400 }, undefined, rotated)
})

function copyOf(recording: string): string {
  const copy = join(temporaryFolder(), 'copy')
  cpSync(recording, copy, { recursive: true })
  return copy
}

function segmentsOf(recording: string, self: string): readonly string[] {
  const folder = join(recording, self)
  return [...entriesOf(folder)].sort().map((name) => join(folder, name))
}

function refusal(work: () => unknown): string {
  try {
    work()
  } catch (error) {
    if (error instanceof UsageError) return error.code
    throw error
  }
  return 'none'
}

describe('a recording whose process was killed', () => {
  test('replays up to the last complete event wherever it is truncated', () => {
    const copy = copyOf(whole)
    const path = segmentsOf(copy, 'a').at(-1)!
    const all = replayWalk(copy)
    let previousEvents = all.events
    for (let length = readFileSync(path).length - 1; length >= 0; length--) {
      truncateSync(path, length)
      const { divergence, events, incarnations } = replayWalk(copy)
      expect(divergence).toBeUndefined()
      expect(events).toBeLessThanOrEqual(previousEvents)
      previousEvents = events
      expect(incarnations.find(({ self }) => self === 'a')?.ended).toBeUndefined()
    }
    expect(previousEvents).toBeLessThan(all.events)
  })

  test('may end in zeros that the file system allocated but never wrote', () => {
    const copy = copyOf(whole)
    const path = segmentsOf(copy, 'a').at(-1)!
    writeFileSync(path, new Uint8Array(100), { flag: 'a' })
    expect(replayWalk(copy).divergence).toBeUndefined()
  })
})

describe('a recording is rejected', () => {
  test('if a bit is flipped in any byte', () => {
    const copy = copyOf(whole)
    const path = segmentsOf(copy, 'a')[0]!
    const bytes = readFileSync(path)
    for (let place = 0; place < bytes.length; place++) {
      const damaged = Buffer.from(bytes)
      damaged[place]! ^= 1 << (place % 8)
      writeFileSync(path, damaged)
      // The byte after the magic number is the version.
      expect(refusal(() => replayWalk(copy))).toBe(place === 5 ? 'recording-version' : 'recording-damaged')
    }
  })

  test('if a middle segment is truncated or missing', () => {
    const short = copyOf(rotated)
    const middle = segmentsOf(short, 'a')[1]!
    truncateSync(middle, readFileSync(middle).length - 3)
    expect(() => replayWalk(short)).toThrow('it ends in the middle of a record')
    const missing = copyOf(rotated)
    rmSync(segmentsOf(missing, 'a')[1]!)
    expect(() => replayWalk(missing)).toThrow('segment 1, which came before it, is missing')
  })

  test('if events are missing between segments', () => {
    const copy = copyOf(rotated)
    const [first, second] = segmentsOf(copy, 'a')
    // The copy is a valid segment, but its header names the wrong first event.
    writeFileSync(second!, readFileSync(first!))
    expect(refusal(() => replayWalk(copy))).toBe('recording-incomplete')
  })

  test('if a segment is too large to read', () => {
    const copy = copyOf(whole)
    truncateSync(segmentsOf(copy, 'a')[0]!, 2 ** 31)
    expect(refusal(() => replayWalk(copy))).toBe('too-long')
  })

  test('if the directory is empty or missing', () => {
    expect(() => replayWalk(temporaryFolder())).toThrow('contains no recording')
    expect(() => replayWalk('/nowhere at all')).toThrow('there is no such folder')
  })
})

test('a failure to write contents.json returns a warning and leaves the recording usable', () => {
  const copy = copyOf(whole)
  mkdirSync(join(copy, 'contents.json'))
  expect(writeContents(copy)).toMatch(
    /^a replay will be unable to detect truncation of .* because contents\.json cannot be written there: E/,
  )
  expect(replayWalk(copy).divergence).toBe(undefined)
  expect(writeContents(copy)).toBe(undefined)
  truncateSync(segmentsOf(copy, 'a').at(-1)!, 1)
  expect(() => refuseCutShort(copy)).toThrow(/bytes long but is now 1,/)
})
