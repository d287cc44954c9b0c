import { describe, expect, test } from 'vitest'
import { dataOf, fileImage } from '../../../nodes/storage/atomic-file.ts'
import { beginImage, encodeSlice, joinSlice } from '../../../nodes/storage/sliced-image.ts'
import { independentStream } from '../../../sim/random/random.ts'

function recordOf(entries: number) {
  const random = independentStream(entries, 'record')
  const text = () => 'é'.repeat(random.integer(0, 40))
  return {
    stamp: 1.5,
    data: new Map(Array.from({ length: entries }, (_, key) => [`key ${key}`, text()])),
    none: new Map(),
    list: ['a', { b: null }],
    answers: new Map(Array.from({ length: entries >> 1 }, (_, key) => [key, { answer: text(), number: key }])),
  }
}

/** Returns the file and the most bytes processed in one step. */
function inSlices(record: ReturnType<typeof recordOf>, sliceBytes: number, between = () => {}) {
  const image = beginImage(record)
  let most = 0
  for (let before = 0, done = false; !done; before = image.length) {
    done = encodeSlice(image, sliceBytes)
    most = Math.max(most, image.length - before)
    between()
  }
  const joined: Uint8Array[] = []
  for (let next = joinSlice(image, sliceBytes); next.length > 0; next = joinSlice(image, sliceBytes)) {
    joined.push(next)
    most = Math.max(most, next.length)
  }
  expect(Buffer.concat(joined).equals(image.bytes!)).toBe(true)
  return { bytes: image.bytes!, most }
}

describe('a file encoded in slices', () => {
  test('equals one encoded at once, for any slice size', () => {
    for (const entries of [0, 1, 2, 127, 128, 300]) {
      const record = recordOf(entries)
      const whole = Buffer.from(fileImage(record))
      for (const sliceBytes of [1, 30, 1_000, Infinity])
        expect(whole.equals(inSlices(record, sliceBytes).bytes)).toBe(true)
    }
  })

  test('captures its maps at the start, despite later changes', () => {
    const record = recordOf(200)
    const whole = Buffer.from(fileImage(record))
    let count = 0
    const { bytes } = inSlices(record, 50, () => {
      record.data.set(`key ${(7 * count) % 200}`, 'changed').delete(`key ${(11 * count) % 200}`)
      record.data.set(`new ${count++}`, 'new')
      record.answers.clear()
    })
    expect(count).toBeGreaterThan(50)
    expect(whole.equals(bytes)).toBe(true)
    expect(dataOf(bytes, 'file')).toEqual(recordOf(200))
  })

  test('keeps slices bounded as the data grows', () => {
    const longestEntry = 150
    for (const entries of [30, 300, 3_000]) {
      expect(inSlices(recordOf(entries), 500).most).toBeLessThan(500 + longestEntry)
    }
  })
})
